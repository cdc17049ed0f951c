# The approval of a minimal preview survives a check and the merge, whether the merge's plan is minimal or full.
review
minimal-refresh
manual app
open module
approve-preview 1
wait app
merge 1
open update app
approve-preview 2
minimal-refresh
merge 2
minimal-refresh
commit update app
wait app
approve app
