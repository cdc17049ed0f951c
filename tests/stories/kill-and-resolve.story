# A creation that a kill leaves uncertain must be neither lost nor repeated.
pause apply
add d
add e
reconcile
kill
start
reconcile
resolve-import
