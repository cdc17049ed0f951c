# The provider returns the old ID of a role that it has renamed.
mixed
create --database app
fail-updates owner rename-unanswered
commit update app name
recover
