# A failed apply must not end the hold on the creation of missing objects.
credentials other
fail create
approve
repair
reconcile
