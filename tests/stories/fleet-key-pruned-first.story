# A destroy needs no key Secret.
fleet
add net --encrypted
prune-key net
delete net
