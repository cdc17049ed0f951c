# One approval covers both users of a module, across an unrelated push and a squash merge.
review
create github
manual app net
open module
approve-preview 1
push 1 readme
merge 1 --squash
