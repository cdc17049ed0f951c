# A green report names a Workspace without previews.
mixed
create --uncovered app
open remove app db
merge 1
