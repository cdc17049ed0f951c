# The last file wins, and a commit to another environment's file keeps the approval.
change a glaze file
variable-files prod common
approval manual
freeze
variable-files common prod
reconcile
approve
tfvars dev red
reconcile
unfreeze
tfvars prod green
reconcile
approve
