# A renamed Workspace takes the state over, and nothing is destroyed.
fleet
add net
add app net
rename net
