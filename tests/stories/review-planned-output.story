# One approval covers a Workspace and its dependent, whatever interrupts the previews and the applies.
review
manual app net
depend known
open update net
reconcile app
upstream-outputs
kill
upstream-outputs
suspend net
resume net
push 1 module
approve-preview 1
fail apply
merge 1
restart
repair
