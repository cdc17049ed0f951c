# A stacked pull request has no green status that covers an unseen deletion.
mixed
create
open remove app db --stacked
merge 1
