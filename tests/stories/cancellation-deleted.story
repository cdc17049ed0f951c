# Deleting the Operation must not undo a cancellation.
pause apply
change b clay blue
reconcile
cancel
delete-operations
release
