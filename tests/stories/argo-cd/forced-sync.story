# A forced sync waits for one handover in each wave.
fleet
argo-cd
add net
add app net --wave 1
sync first --replace --force
follow net
follow app
