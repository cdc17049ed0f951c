# A rejection outlasts a closed pull request.
mixed
create
open remove app db
reject app 1
reopen 1 --wait 2d
merge 1
