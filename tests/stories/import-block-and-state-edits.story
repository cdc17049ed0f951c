# A plan fails while the object of an import block is missing. That must not prevent an Import Operation.
outside-create adopted
adopt
reconcile
taint adopted
state-remove adopted
state-remove a
import a
import adopted
