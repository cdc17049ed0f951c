# The old dependency remains until its dependent has applied the move.
fleet
add net
add app net --manual
approve app
replace net new
approve app
