# An indirect dependent at an older revision releases a dropped dependency without waiting for its poll.
fleet
add net
add dns net
add app dns
commit dns
use dns
delete net
