# A successor and its dependents do not hold the sync that prunes its predecessor.
fleet
argo-cd --prune-last
add net
add app net --wave 1
rename net app
rename net --two-commits
