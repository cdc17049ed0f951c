# An outage delays no apply, and the next operator writes the missing state.
replica enabled
replica-down
add d
reconcile
stop
start
replica-up
wait-replica
state-move d e
