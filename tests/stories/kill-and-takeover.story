# A run must take over the lock of a killed operator.
pause apply
taint a
kill
reconcile
start
