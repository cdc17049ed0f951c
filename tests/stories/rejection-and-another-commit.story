# A rejected deletion must not be applied as part of a later plan.
close-window
remove a
reconcile
reject
remove b
reconcile
open-window
