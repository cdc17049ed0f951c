//! Sends each run to the executor that its request selects.

use std::sync::Arc;

use ashlar_controller_model::{
    reporting::message::api_error,
    run::{
        job::key,
        request::{RunInfo, RunRequest},
        run_state::Run,
    },
};
use ashlar_store::kube::WorkspaceKeys;
use async_trait::async_trait;

use super::{
    Executor, ExecutorError,
    in_process::InProcessExecutor,
    job::{JobExecutor, launch::LaunchError},
};

/// The executor of an operator that has Jobs enabled. A run executes in a Job if its inputs select one. A run that uses
/// neither a provider nor a backend has no such inputs, and always executes in this process.
pub struct Dispatcher {
    pub local: Arc<InProcessExecutor>,
    pub jobs: Arc<JobExecutor>,
}

#[async_trait]
impl Executor for Dispatcher {
    async fn start(&self, request: RunRequest, keys: WorkspaceKeys) -> Result<(), ExecutorError> {
        let Some(execution) = request.inputs().and_then(|inputs| inputs.job.as_ref()) else {
            return self.local.start(request, keys).await;
        };

        match self.jobs.start(&request, execution, &keys).await {
            Ok(()) => Ok(()),
            Err(LaunchError::Busy) => Err(ExecutorError::Busy),
            Err(LaunchError::Failed(error)) => {
                // No Job exists that could report the failure, so the local executor holds it as the run's result.
                self.local.record_failure(request.info, error);
                Ok(())
            }
        }
    }

    fn has_local_run(&self, workspace_uid: &str) -> bool {
        self.local.has_local_run(workspace_uid)
    }

    async fn current(&self, namespace: &str, name: &str, uid: &str) -> Result<Option<Run>, ExecutorError> {
        match self.local.current(namespace, name, uid).await? {
            None => Ok(self.jobs.current(namespace, name, uid).await?),
            local => Ok(local),
        }
    }

    async fn confirm(&self, run: &RunInfo) -> Result<(), ExecutorError> {
        // The run is in only one of the executors. The other ignores this call, as it does for `cancel` and `remove`.
        self.local.confirm(run).await?;
        Ok(self.jobs.command(run, key::CONFIRMED).await?)
    }

    async fn cancel(&self, run: &RunInfo) -> Result<(), ExecutorError> {
        self.local.cancel(run).await?;
        Ok(self.jobs.command(run, key::CANCELLED).await?)
    }

    async fn remove(&self, run: &RunInfo) -> Result<(), ExecutorError> {
        self.local.remove(run).await?;
        Ok(self.jobs.remove(run).await?)
    }

    async fn reject_orphans(&self, namespace: &str, name: &str, current_uid: Option<&str>) {
        self.local.reject_orphans(namespace, name, current_uid).await;
    }

    async fn discard_orphaned_job(&self, namespace: &str, name: &str, current_uid: Option<&str>) {
        if let Err(error) = self.jobs.discard_orphan(namespace, name, current_uid).await {
            tracing::warn!(
                error = api_error(&error),
                "failed to clean up the Job of a deleted Workspace"
            );
        }
    }

    async fn forget(&self, namespace: &str, workspace_uid: &str) {
        self.local.forget(namespace, workspace_uid).await;
        self.jobs.end_isolation(workspace_uid);
    }
}
