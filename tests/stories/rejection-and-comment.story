# A new digest must not lift a rejection.
drift-mode report
outside-delete a
wait
reject
comment
reconcile
