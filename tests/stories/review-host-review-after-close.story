# Closing a pull request withdraws its reviews on the Git host. A review after it is reopened counts.
review
create gitlab
manual app --reviews
open update app
review 1
close 1
reopen 1
merge 1
approve app
open update app
close 2
reopen 2
review 2
merge 2
