//! Executes previews. They have their own concurrency limit, and can execute while their Workspace has a run.

use std::{pin::pin, sync::Arc, time::Duration};

use ashlar_api::{Execution, ProgressStatus, Reason};
use ashlar_controller_model::{
    reporting::message::api_error,
    run::{
        request::{RunInfo, RunRequest},
        result::RunError,
        run_state::{Run, RunState},
    },
};
use ashlar_controller_telemetry::spans;
use ashlar_store::kube::WorkspaceKeys;
use tokio::{sync::watch, time::Instant};
use tracing::Instrument;

use super::job::{JobExecutor, launch::LaunchError};
use crate::run::{
    context::{
        env::{RunEnv, SharedResources},
        handle::RunHandle,
    },
    execute,
    fetch::shared::SharedFetcher,
    queue::FairQueue,
};

/// How often a run's state is read from memory. A user can be waiting for it at a terminal.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How often a Job and its Pod are read while the run reports nothing.
const JOB_POLL: Duration = Duration::from_secs(1);

/// Receives the progress of a preview that is planning.
pub type ProgressSender = watch::Sender<Option<ProgressStatus>>;

pub struct PreviewExecutor {
    pub resources: Arc<SharedResources>,
    /// Limits the previews that are planning. The caller of [`Self::run`] holds a slot.
    pub plans: Arc<FairQueue>,
    /// Limits how many Workspaces have their files compared concurrently, to find out whether a change affects them.
    pub comparisons: Arc<FairQueue>,
    pub jobs: Option<Arc<JobExecutor>>,
}

impl PreviewExecutor {
    pub fn fetcher(&self) -> &SharedFetcher {
        &self.resources.fetcher
    }

    /// Executes a preview, and returns the finished run. If `cancelled` completes first, stops the run and cleans up.
    pub async fn run(
        &self,
        request: RunRequest,
        keys: WorkspaceKeys,
        progress: &ProgressSender,
        cancelled: impl Future<Output = ()>,
    ) -> Run {
        let execution = request.inputs().and_then(|inputs| inputs.job.as_ref());
        let Some((jobs, execution)) = self.jobs.as_ref().zip(execution) else {
            return self.run_here(request, keys, progress, cancelled).await;
        };

        let result = tokio::select! {
            result = run_job(jobs, &request, execution, &keys, progress) => result,
            () = cancelled => Err(RunError::Abandoned),
        };
        if let Err(error) = jobs.remove_preview(&request.info).await {
            tracing::warn!(error = api_error(&error), "failed to delete the Job of a preview");
        }
        result.unwrap_or_else(|error| failed(request.info, error))
    }

    async fn run_here(
        &self,
        request: RunRequest,
        keys: WorkspaceKeys,
        progress: &ProgressSender,
        cancelled: impl Future<Output = ()>,
    ) -> Run {
        let info = request.info.clone();
        let handle = Arc::new(RunHandle::new(info.kind, || {}));
        let env = RunEnv {
            shared: self.resources.clone(),
            keys,
            // The caller already holds a slot of `self.plans`, so the run gets a queue that admits it immediately.
            queue: FairQueue::new(1),
            job: None,
        };

        let run = execute(env, request, handle.clone()).instrument(spans::run(&info, None));
        let mut task = pin!(tokio::spawn(run));
        let mut cancelled = pin!(cancelled);
        let result = loop {
            tokio::select! {
                result = &mut task => break result,
                () = &mut cancelled => {
                    handle.stop.set();
                    break task.await;
                }
                () = tokio::time::sleep(POLL_INTERVAL) => report(&handle.to_run(info.clone()), progress),
            }
        };

        handle.finish(result.unwrap_or_else(|error| {
            tracing::error!(%error, "a preview ended unexpectedly");
            let message = "The preview failed because of an internal error. See the operator's log.";
            Err(RunError::failed(Reason::Interrupted, message)).into()
        }));
        handle.to_run(info)
    }
}

async fn run_job(
    jobs: &JobExecutor,
    request: &RunRequest,
    execution: &Execution,
    keys: &WorkspaceKeys,
    progress: &ProgressSender,
) -> Result<Run, RunError> {
    let workspace = &request.info.workspace;
    let lane = request.info.lane();
    let unreadable = |error| {
        let message = format!("Failed to access the Job: {}.", api_error(&error));
        RunError::failed(Reason::JobFailed, message)
    };

    // A replica that was killed may have left a Job.
    jobs.remove_preview(&request.info).await.map_err(unreadable)?;
    match jobs.start(request, execution, keys).await {
        Err(LaunchError::Busy) => return Err(RunError::Abandoned),
        Err(LaunchError::Failed(error)) => return Err(error),
        Ok(()) => {}
    }

    let (mut version, mut read_at) = (None, Instant::now());
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let latest = jobs.secret_version(&request.info).await.map_err(unreadable)?;
        if latest == version && read_at.elapsed() < JOB_POLL {
            continue;
        }
        (version, read_at) = (latest, Instant::now());

        let current = jobs.current(&workspace.namespace, &lane, &workspace.uid).await;
        let run = match current.map_err(unreadable)? {
            Some(run) if run.info.id == request.info.id => run,
            _ => return Err(RunError::Abandoned),
        };
        if run.result().is_some() {
            return Ok(run);
        }
        report(&run, progress);
    }
}

fn report(run: &Run, sender: &ProgressSender) {
    if let RunState::Running { progress, .. } = &run.state {
        sender.send_if_modified(|last| last.replace(progress.clone()).as_ref() != Some(progress));
    }
}

fn failed(info: RunInfo, error: RunError) -> Run {
    Run {
        info,
        state: RunState::failed(error),
        transcript: Default::default(),
        is_job: true,
        pending: None,
        needs_quick_poll: false,
    }
}
