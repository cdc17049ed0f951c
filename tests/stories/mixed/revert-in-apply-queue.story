# A merge that is reverted while its apply is queued is not applied: neither a deletion, nor an approved preview.
mixed
create
revert remove app db --queued
manual app
revert update app web --approve --queued
