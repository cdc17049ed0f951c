# Terraform's state holds the drift correction. After the recovery, only the first apply needs approval.
safeguards disabled
replica enabled
foreign-apply a glaze gold
wait
recover
approve
add d
reconcile
