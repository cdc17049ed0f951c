# A retry does not write a generated password to only one of its two roles.
mixed
create --database net --generated
fail-updates copy unreachable
commit update net rotation
recover
commit update net rotation
