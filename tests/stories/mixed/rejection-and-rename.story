# A rejected preview is held after a rename.
mixed
create
open remove app db
reject app 1
rename app
merge 1
