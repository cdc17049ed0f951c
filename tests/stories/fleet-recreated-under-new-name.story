# A Workspace with the settings of a retained state creates nothing, and adopts it.
fleet
add net --retain
delete net
recreate net --new-name
adopt net
