//! Kubernetes API access for the reconciler. State and stored plans are accessed through `ashlar-store`.

pub mod decisions;
pub mod dependencies;
pub mod events;
pub(crate) mod gitops;
pub mod inputs;
pub mod membership;
pub mod namespaces;
pub mod protection;
pub mod requests;
pub mod state_users;
pub mod watches;
