# Credentials for another account must not empty the state.
mode observe
credentials other
reconcile
