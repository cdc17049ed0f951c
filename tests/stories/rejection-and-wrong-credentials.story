# A plan for another account must not end a hold.
freeze
remove a
reconcile
reject
credentials other
credentials main
unfreeze
