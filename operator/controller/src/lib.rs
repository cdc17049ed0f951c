//! The Kubernetes operator: reconciles `Workspace` objects by planning and applying their configurations.
//!
//! `Workspace -> resolve -> decide -> RunRequest -> Executor -> run::execute -> RunResult -> status`
//!
//! | Module | Responsibility |
//! |---|---|
//! | `manager` | The process: flags, wiring, watches, HTTP endpoints and shutdown, and the process of a Job |
//! | `integrations` | Repositories, with their pull requests and webhooks, and Notifiers |
//! | `workspace` | The reconciler: read, observe, decide, act, publish the status |
//! | `preview` | Resolves a manifest without a cluster, for `ashlar plan -f` |
//! | `resolve` | Turns a spec and its referenced objects into the inputs of a run |
//! | `policy` | Combines PlanPolicies, PlanApprovals and windows into one verdict for the gate |
//! | `executor` | Where runs execute: in this process or in Jobs |
//! | `run` | What a run does: fetch, plan, apply, settle or finalize |
//! | `cluster` | Kubernetes API access for the reconciler |
//! | `telemetry` | Metrics, log spans and traces |
//! | `model` | Shared types and pure functions |
//!
//! A module imports only modules below it in this table, and `cargo xtask tidy` checks that.
//!
//! A reconcile never waits for a run. A run never reads the Workspace or writes its status, and receives only the keys of
//! its own Workspace. The approval gate is a pure function, which is evaluated again once the run holds the state lock.

mod cluster;
mod executor;
mod integrations;
mod manager;
mod model;
mod policy;
mod preview;
mod resolve;
mod run;
mod telemetry;
mod workspace;

pub use cluster::{
    service_accounts::ServiceAccountMode,
    state_users::{StateUsers, state_slot},
};
pub use manager::{
    args::{LogFormat, OperatorArgs},
    evaluation::EvaluationArgs,
    job::run_job,
    run,
    uninstall::{StopOperatorArgs, stop_operator},
};
pub use preview::{Preview, PreviewError};
pub use resolve::execution::JobMode;
