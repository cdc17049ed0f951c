# An import into the destination of a move fails, and the move is still applied.
move a d
outside-create d
import d
reconcile
