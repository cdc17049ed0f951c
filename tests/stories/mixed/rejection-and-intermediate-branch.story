# A rejection lasts if the change arrives through another branch.
mixed
create
open remove app db
reject app 1
reroute 1
merge 1
