# A stream of commits does not postpone the check that finds drift, even if a commit arrives together with it.
minimal-refresh
change a glaze blue
poll
outside-change b glaze gold
add d
poll
remove d
poll
stop
change a glaze green
poll
wait
start
drift-mode report
outside-change c glaze gold
wait
comment
poll
approve
