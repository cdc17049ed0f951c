//! Where runs execute. The reconciler controls runs only through [`Executor`].
//!
//! An executor retains the result of a run until the Workspace's status has recorded it, so that a failed status update
//! loses nothing.
//!
//! | Module | Purpose |
//! |---|---|
//! | [`in_process`] | Executes runs as tasks of the operator |
//! | [`job`] | Executes runs as Kubernetes Jobs, which any replica can continue |
//! | [`dispatch`] | Selects one of those two for each run |
//! | [`preview`] | Executes the previews of pull requests, separately from the Workspace's own runs |

pub mod dispatch;
pub mod in_process;
pub mod job;
pub mod preview;

use ashlar_controller_model::{
    reporting::message::api_error,
    run::{
        request::{RunInfo, RunRequest},
        run_state::Run,
    },
};
use ashlar_store::kube::WorkspaceKeys;
use async_trait::async_trait;

/// Executes at most one run per Workspace, and triggers a reconcile whenever a run changes state.
///
/// No method waits for a run. A method that takes a [`RunInfo`] does nothing if that run no longer exists.
#[async_trait]
pub trait Executor: Send + Sync {
    /// Starts a run. Repeating the call with the same ID has no effect.
    async fn start(&self, request: RunRequest, keys: WorkspaceKeys) -> Result<(), ExecutorError>;

    /// Whether this process has a run or a result for the Workspace, which no other replica can report.
    fn has_local_run(&self, workspace_uid: &str) -> bool;

    /// The run of a Workspace. A finished run is returned until it is removed, so that its result cannot be lost.
    async fn current(&self, namespace: &str, name: &str, uid: &str) -> Result<Option<Run>, ExecutorError>;

    /// Lets a run continue if it is awaiting confirmation.
    async fn confirm(&self, run: &RunInfo) -> Result<(), ExecutorError>;

    /// Asks a run to stop. Provider operations in progress finish and are recorded in the state.
    async fn cancel(&self, run: &RunInfo) -> Result<(), ExecutorError>;

    /// Discards a finished run after its result has been recorded.
    async fn remove(&self, run: &RunInfo) -> Result<(), ExecutorError>;

    /// Discards the runs that await confirmation and belong to a deleted Workspace with this name. This handles the
    /// deletions that the watch missed. `current_uid` identifies the Workspace that has the name now, if any.
    async fn reject_orphans(&self, namespace: &str, name: &str, current_uid: Option<&str>);

    /// Stops and discards the Job of a deleted Workspace with this name.
    async fn discard_orphaned_job(&self, _namespace: &str, _name: &str, _current_uid: Option<&str>) {}

    /// Called for a Workspace that this process no longer manages. Cancels and discards the Workspace's run in this
    /// process, and stops its idle providers.
    async fn forget(&self, namespace: &str, workspace_uid: &str);
}

#[derive(Debug, thiserror::Error)]
pub enum ExecutorError {
    #[error("the Workspace already has a run")]
    Busy,
    #[error("failed to access the Workspace's Job: {}", api_error(.0))]
    Api(Box<kube::Error>),
}

impl From<kube::Error> for ExecutorError {
    fn from(error: kube::Error) -> Self {
        Self::Api(Box::new(error))
    }
}
