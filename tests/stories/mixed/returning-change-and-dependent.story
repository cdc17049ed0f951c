# A change that always returns blocks no dependent.
mixed
create --database net --returning timestamp
manual net
check-drift
commit update app web
