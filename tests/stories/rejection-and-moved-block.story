# A rejected update must stay held at the new address of its object.
freeze
change a glaze blue
reconcile
reject
unfreeze
move a d
reconcile
