# The approval of a minimal plan survives a check, the option itself and a rotation.
minimal-refresh
approval manual
freeze
change a glaze blue
poll
approve
wait
minimal-refresh
minimal-refresh
unfreeze
freeze
remove b
poll
approve
rotate-secret
unfreeze
