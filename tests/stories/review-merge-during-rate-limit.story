# Under Auto, the merge is applied during the outage. Under Manual, the review counts once the host answers.
review
manual app --reviews
open module
review 1
host-down rate-limit
merge 1 --squash
host-up
