# Argo CD prunes a renamed Workspace before it creates the successor, in a later wave or in the same one.
fleet
argo-cd
add net
add app net --wave 1
rename net app
follow app
rename net
