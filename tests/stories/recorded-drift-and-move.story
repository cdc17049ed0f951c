# Recorded drift must still count as drift at the new address of its object.
mode observe
outside-change a glaze blue
wait
move a d
drift-mode report
mode manage
