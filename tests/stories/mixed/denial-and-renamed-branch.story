# Renaming the default branch does not turn a denial green.
mixed
create --no-ref
deny
open remove app db
rename-branch
