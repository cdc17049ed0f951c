# A successor whose state has only outputs is deleted after its source and its dependency are gone.
fleet
add net --retain
add facts net --no-resources
rename facts
delete net facts
