//! Reuses provider processes between the runs of one tenant: a Workspace, or a group of Workspaces in shared checks.
//!
//! A process serves one run at a time through a [`Lease`], except in a [`Purpose::SharedCheck`]. Its sandbox and
//! environment are fixed when it starts, so it is reused only for an equal [`PoolKey`], and never by another tenant.
//!
//! | Module | Contents |
//! |---|---|
//! | `idle` | [`WarmPool`], which holds the processes between runs |
//! | `eviction` | The pool's limits, and the choice of idle processes to stop |
//! | `key` | The key that determines which runs may reuse a process |
//! | `lease`, `outcome` | One run's use of a process, and which responses make the process unfit for reuse |
//! | `purpose`, `shared` | The kinds of runs, and the processes that concurrent checks use together |
//! | `redaction` | Switches a process to the redactor of the run that uses it |
//! | `validation`, `validation_history` | Cached validation results, which spare a run an unconfigured process |
//! | `metrics` | Counters and gauges |

mod eviction;
mod idle;
mod key;
mod lease;
mod metrics;
mod outcome;
mod purpose;
mod redaction;
mod shared;
mod validation;
mod validation_history;

pub use eviction::{StopReason, WarmLimits};
pub(crate) use idle::PooledProcess;
pub use idle::{KeepAlive, WarmPool};
pub(crate) use key::{PoolKey, config_digest, launch_digest};
pub(crate) use lease::Lease;
pub use metrics::PoolMetrics;
pub use purpose::Purpose;
pub(crate) use redaction::RedactionHandle;
pub(crate) use validation::{ValidationCache, request_digest, validate};
