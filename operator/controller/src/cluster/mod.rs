//! Kubernetes API access for the reconciler. State and stored plans are accessed through `ashlar-store`.

pub(crate) mod admission;
pub(crate) mod approvals;
pub(crate) mod cache;
pub(crate) mod changes;
pub(crate) mod custom;
pub(crate) mod dependencies;
pub(crate) mod events;
pub(crate) mod flux;
pub(crate) mod identity;
pub(crate) mod index;
pub(crate) mod membership;
pub(crate) mod namespaces;
pub(crate) mod objects;
pub(crate) mod operations;
pub(crate) mod optional_kind;
pub(crate) mod policies;
pub(crate) mod protection;
pub(crate) mod pull_requests;
pub(crate) mod service_accounts;
pub(crate) mod state_users;
pub(crate) mod trigger;
pub(crate) mod validation_queue;
