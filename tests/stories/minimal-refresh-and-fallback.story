# Drift in a changed object, a state edit, new credentials and a shutdown each cause a full plan.
minimal-refresh
outside-change a finish gold
outside-delete b
change a glaze blue
pause plan
poll
add d
edit-spec
release
taint c
rotate-secret
credentials other
credentials main
change a clay blue
pause apply
poll
stop
start
