# A sync begins after the dependency has gone, and waits for the dependent without changing it.
fleet
argo-cd --replace
add cache --wave 1
add web cache --other-repository --wave 0
revert-prune cache
follow cache
follow web
