# Neither an approval of the pull request nor a review on the host covers a provisional preview.
review
manual app net --reviews
depend unknown
open update net
approve-preview 1
review 1
merge 1
approve app
