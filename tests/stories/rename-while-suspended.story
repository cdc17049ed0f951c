# The documented way to rename a resource must not plan the commit from before the rename.
suspend
rename b d
state-move b d
resume
