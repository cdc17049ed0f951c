//! Kubernetes API access for the reconciler. State and stored plans are accessed through `ashlar-store`.

pub(crate) mod admission;
pub mod api_errors;
pub mod approvals;
pub mod cache;
pub(crate) mod changes;
pub mod custom;
pub mod dependencies;
pub mod events;
pub mod flux;
pub(crate) mod gitops;
pub mod identity;
pub mod index;
pub mod membership;
pub mod namespaces;
pub mod objects;
pub mod operations;
pub(crate) mod optional_kind;
pub mod outline;
pub mod output_states;
pub mod policies;
pub mod protection;
pub mod pull_requests;
pub mod service_accounts;
pub mod state_users;
pub mod trigger;
pub mod validation_queue;
