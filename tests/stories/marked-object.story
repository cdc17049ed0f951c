# An object that OpenTofu has marked as retained keeps the mark through a refresh, an update and a move.
# Its replacement, its removal and a destroy wait for approval, but the removal of another object does not.
mark-retained a
reconcile
change a glaze blue
move a d
remove b
reconcile
change d clay blue
reconcile
revert
remove d
reconcile
revert
reconcile
mode destroy
approve
