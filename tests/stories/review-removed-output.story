# A removed output fails the dependent's preview. After that merge, a pull request can restore the output.
review
manual app
depend known
open remove net
deny
allow
merge 1
open add net
approve-preview 2
merge 2
