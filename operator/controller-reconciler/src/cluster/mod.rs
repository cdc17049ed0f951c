//! Kubernetes API access for the reconciler. State and stored plans are accessed through `ashlar-store`.
//!
//! | Module | Subject |
//! |---|---|
//! | `requests` | The cache of API requests, their errors, and reading objects that may not decode |
//! | `watches` | Turning watch events into reconciles |
//! | `inputs` | The Secrets, ConfigMaps, Flux sources and states that a Workspace reads, and its ServiceAccount |
//! | `decisions` | PlanPolicies, PlanApprovals, Operations and PullRequests |
//! | `dependencies` | The dependencies and dependents of a Workspace |
//! | `states` | The states of a namespace |
//! | `gitops` | What Argo CD, Flux and Helm intend for a Workspace |
//! | `protection` | The annotations that protect a namespace with Workspaces from deletion |
//! | `namespaces` | Whether a namespace is terminating |
//! | `membership` | The operator's live replicas |
//! | `events` | Publishing events |

pub mod decisions;
pub mod dependencies;
pub mod events;
pub(crate) mod gitops;
pub mod inputs;
pub mod membership;
pub mod namespaces;
pub mod protection;
pub mod requests;
pub(crate) mod states;
pub mod watches;
