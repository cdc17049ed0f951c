# The provider returns the new ID of a role that still has its old name.
mixed
create --database app
fail-updates owner rolled-back
commit update app name
recover
