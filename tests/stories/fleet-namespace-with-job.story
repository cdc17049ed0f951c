# A destroy that needs Jobs cannot finish in a terminating namespace, so its deletion is refused.
fleet
add net --job
delete-namespace
delete net
