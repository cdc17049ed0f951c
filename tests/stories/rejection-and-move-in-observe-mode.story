# A rejected update must stay held after another plan has saved the move of its object.
freeze
change a glaze blue
reconcile
reject
move a d
mode observe
unfreeze
mode manage
