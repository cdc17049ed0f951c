# A move destroys nothing, even if the new Application polls after the delay of the destroy.
fleet
argo-cd
add net
move net
follow net
move net --late
follow net
