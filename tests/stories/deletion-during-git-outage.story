# A replacement must wait for approval if the branch cannot be checked.
change a clay var
reconcile
close-window
variable blue
git-down
open-window
