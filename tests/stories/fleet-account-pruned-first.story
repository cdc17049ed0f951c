# A destroy that needs no token runs without its ServiceAccount.
fleet
add net --account
prune role-binding
prune role
prune service-account
prune credentials
delete net
