# A sync waits for a deletion that waits for a later wave, and the message names the way out.
fleet
argo-cd
add net
add app net --wave 1
replace net new
follow net
