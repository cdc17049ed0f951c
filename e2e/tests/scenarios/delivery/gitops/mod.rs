//! Workspaces as Flux and Argo CD see and change them. `tools/gitops` runs kstatus and the scripts in `examples/argocd`.

mod argocd;
mod evaluator;
mod flux;
mod health;
mod notifications;
mod watch;
