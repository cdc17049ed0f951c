# A rotated Secret must not revert ignored drift.
ignore a
outside-change a glaze blue
rotate-secret
