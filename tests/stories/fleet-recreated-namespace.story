# A state outlives its namespace, and a Workspace in the next one adopts it.
fleet
add net --retain --encrypted
add app net
delete-namespace
create-namespace
adopt net
