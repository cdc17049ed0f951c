# An approvedPlan for one plan must not lift the rejection of its change in another.
freeze
remove a
reconcile
approve-in-spec
comment
reconcile
reject
comment
reconcile
unfreeze
