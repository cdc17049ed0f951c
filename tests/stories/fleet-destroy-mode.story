# A Workspace in Destroy mode stays ready after the outputs that it used are gone.
fleet
add net
add app net
destroy net app
