# A failed update of a password that cannot be read back is repeated.
mixed
create --database app
fail-updates owner unreachable
commit update app password
recover
