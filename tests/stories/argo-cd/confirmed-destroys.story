# Under the rule for undeclared destroys, a move ends with a handover, and a prune with an approval.
fleet
argo-cd
confirm-destroys
add net
move net
follow net
delete net
approve net
