# A new dependency is asked to check the source, although the former one was asked at the same revision.
fleet
add net
add dns
reconcile
add app net
use app dns
