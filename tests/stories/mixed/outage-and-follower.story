# An object is replaced for a missing one only with an approval.
mixed
create --database app
outage volume
recover
lose volume
approve app
