# A later commit of a rejected pull request does not hold the same change from another pull request.
mixed
create
open remove app db
reject app 1
push 1 update app web
reroute 1
open update app web
merge 2
