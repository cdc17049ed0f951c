# An object that an outage hides stays in the state when its recreation fails.
mixed
create --database app --unique-names
outage release
recover
