# An apply that has started ends, and leaves the state that Terraform wrote in the meantime.
replica enabled
pause apply
add d
reconcile
foreign-apply a glaze gold
release
reconcile
delete-replica
wait-replica
