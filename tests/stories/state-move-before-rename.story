# A moved object must not be destroyed because the configuration still has its old address.
state-move c f
