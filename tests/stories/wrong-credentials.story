# Credentials for another account must not create every object again.
credentials other
