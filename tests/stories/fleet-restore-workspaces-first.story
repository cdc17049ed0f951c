# A restored Workspace waits for its state.
fleet
add net --encrypted
backup
restore --workspaces-first
restore-secrets
