# A reverted prune offers the handover under Manual too. A lasting one keeps the outputs until its destroy.
fleet
argo-cd
add net --manual
approve net
revert-prune net
follow net
delete net
approve net
