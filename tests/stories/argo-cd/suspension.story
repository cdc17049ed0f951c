# A suspension outlasts self-heal, a replacing sync and a rename.
fleet
argo-cd
add net
add dns --suspend-false
suspend net
suspend dns
commit net dns
sync first --replace
rename net
resume net
resume dns
