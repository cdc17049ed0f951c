# One commit is applied in dependency order, whichever Workspace sees it first.
fleet
add net
add app net
commit net app
reconcile app
