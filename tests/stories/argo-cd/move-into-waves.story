# A sync with waves applies a terminating Workspace, and must be terminated after the handover.
fleet
argo-cd
add net
add app net --wave 1 --second-application
move net
follow net
terminate second
sync second
