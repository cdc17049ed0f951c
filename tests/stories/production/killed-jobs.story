# The runs of a killed Job are repeated, and none of them fails.
production
edit a b --as alice
approve a --as alice
approve a --as bob
hang b
edit a b --as alice
kill
check --terminate 300
release
quota
approve a --as bob
delete a --kill 100 --as bob
