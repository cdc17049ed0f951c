# Drift that Observe mode has recorded must still count as drift.
mode observe
outside-change a glaze blue
outside-delete b
wait
drift-mode report
mode manage
