# The operator's copy of a key opens a state whose key was removed too early.
fleet
add net --encrypted
stop
rotate-key net replace
start
