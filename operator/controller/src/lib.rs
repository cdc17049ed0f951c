//! The Kubernetes operator: its flags, watches, HTTP endpoints and shutdown, and the process of a Job.
//!
//! `manager` connects the internal `ashlar-controller-*` crates, which do the work. `manifest` resolves a Workspace without a
//! cluster, for `ashlar plan -f`. The names of those crates begin with this one's, so that a log filter for
//! `ashlar_controller` covers them.
//!
//! The internal crates are, from the highest layer to the lowest: `integrations`, `reconciler`, `checks`, `runs`, `telemetry` and
//! `model`. Each depends only on later ones, and this crate re-exports their released items.

mod manager;
mod manifest;

pub use ashlar_controller_reconciler::{
    cluster::inputs::service_accounts::ServiceAccountMode, resolve::execution::JobMode,
};
pub use ashlar_ownership::state_users::{StateUsers, state_slot};
pub use manager::{
    args::{LogFormat, OperatorArgs},
    checks::{FetchPlanArgs, fetch_plan},
    evaluation::EvaluationArgs,
    job::run_job,
    run,
    uninstall::{StopOperatorArgs, stop_operator},
};
pub use manifest::{Preview, PreviewError};
