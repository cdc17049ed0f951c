# A failed edit is still an edit, so Report does not withhold its retry.
mixed
create --database app --drift report
fail-updates owner unreachable
commit update app limit
restart
recover
