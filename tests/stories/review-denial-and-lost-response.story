# The comment whose response was lost is found again after a restart, and follows the policy.
review
create github
deny
lose-response
open remove app
restart
merge 1
allow
