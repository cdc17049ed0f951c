# A dependency cycle does not end the wait for dependents.
mixed
create
delete net
cycle
