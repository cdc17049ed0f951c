# A change that always returns does not overwrite ignored drift.
mixed
create --database net --returning timestamp --drift ignore
drift limit
