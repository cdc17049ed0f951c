# A destroy that was planned during an outage reads the missing object again.
mixed
create --database app
manual app
outage release
destroy app
recover
approve app
