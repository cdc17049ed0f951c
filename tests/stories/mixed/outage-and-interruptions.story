# An apply that stops before a recreation keeps the record.
mixed
create --database app
interrupt kill
recover
interrupt cancel
recover
