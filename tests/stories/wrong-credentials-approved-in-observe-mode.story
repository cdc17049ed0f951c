# Approving the removal of missing objects from the state must not approve their creation.
mode observe
credentials other
approve
mode manage
