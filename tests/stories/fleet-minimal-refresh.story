# Minimal plans follow the dependency order, also in a Job and after a rename.
fleet
minimal-refresh
add net --job
add app net --manual
approve app
commit net app
poll app
approve app
reconcile
rename app
commit app
poll
minimal-refresh
approve app
minimal-refresh
delete net app
approve app
