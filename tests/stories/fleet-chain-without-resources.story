# A destroy waits for a dependent behind a Workspace without resources.
fleet
add net
add facts net --no-resources
add app facts --manual
approve app
delete net facts app
approve app
