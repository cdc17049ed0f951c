# An approvedPlan counts for the plan that it names, also after the rejection of another.
freeze
remove a
reconcile
approve-in-spec
comment
reconcile
reject
revert
reconcile
unfreeze
