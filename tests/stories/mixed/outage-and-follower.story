# An object is replaced for a missing one only with an approval.
mixed
create --database app
outage volume
recover
wait 2d
lose volume
approve app
