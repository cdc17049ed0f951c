# Closing a pull request withdraws its approval, and drift changes the plan. Each merge then needs another approval.
review
manual app
open update app
approve-preview 1
close 1
reopen 1
merge 1
approve app
open update app
approve-preview 2
drift app
merge 2
approve app
