# Another target branch does not turn a denial green.
mixed
create
deny
open remove app db
retarget 1
