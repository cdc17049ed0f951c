# A suspended Workspace is previewed.
mixed
create
suspend app
open remove app db
merge 1
resume
