# A commit that changes only an output or an address must not revert reported drift.
drift-mode report
outside-change a glaze blue
output
reconcile
revert
move a d
reconcile
