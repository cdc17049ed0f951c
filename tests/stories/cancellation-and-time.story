# The rest of a cancelled apply must not resume when its retry is due.
pause apply
taint c
cancel
release
wait
