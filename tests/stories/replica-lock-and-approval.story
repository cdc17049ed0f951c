# Terraform's lock holds an approved apply, which then needs no second approval.
replica enabled
approval manual
remove a
reconcile
foreign-lock
approve
foreign-unlock
wait-replica
