# A green report names a dependent in another namespace.
mixed
create --far
open update net link
merge 1
