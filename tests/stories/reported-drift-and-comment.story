# A commit that changes no resource must not revert reported drift.
drift-mode report
outside-change a finish blue
comment
reconcile
