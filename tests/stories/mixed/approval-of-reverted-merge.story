# The approval of a reverted pull request does not apply a later commit.
mixed
create
manual app
revert remove app db --approve
commit remove app db
