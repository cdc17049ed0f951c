# A deletion needs approval, and so the namespace cannot be deleted. A declared destroy needs none.
fleet
confirm-destroys
add net
add app net
delete-namespace
delete app
approve app
stop
destroy net
delete net
start
