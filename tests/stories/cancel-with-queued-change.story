# A change that is waiting for its turn must not start after a cancellation.
list-path literal
pause apply
change c clay blue
reconcile
cancel
release
