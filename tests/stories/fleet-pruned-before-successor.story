# Argo CD prunes a renamed Workspace before it creates the successor.
fleet
add net
rename net --prune-first
