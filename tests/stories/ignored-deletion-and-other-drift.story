# Correcting other drift must not create an object whose deletion is ignored.
ignore a
outside-delete a
outside-change c glaze blue
reconcile
