# A rejection must not delay other changes once its own change is reverted.
freeze
remove a
reconcile
reject
unfreeze
revert
add d
reconcile
