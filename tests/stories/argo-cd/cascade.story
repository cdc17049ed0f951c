# An ordinary prune and an ordinary cascade need no user.
fleet
argo-cd
add net
add app net --wave 1
add logs
delete logs
delete-application first
