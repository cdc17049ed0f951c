//! Executes runs as tasks of this process.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use ashlar_api::{PlanKind, Reason};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    run::{
        request::{RunAction, RunId, RunInfo, RunKind, RunRequest},
        result::RunError,
        run_state::{Run, RunState},
    },
};
use ashlar_controller_telemetry::{otlp::TraceSpan, spans, trace::RunTrace};
use ashlar_store::kube::WorkspaceKeys;
use async_trait::async_trait;
use parking_lot::{Mutex, MutexGuard};
use tokio::{
    sync::{Notify, mpsc::Sender},
    time::timeout,
};
use tracing::Instrument;

use super::{Executor, ExecutorError};
use crate::run::{
    context::{
        env::{JobResources, RunEnv, SharedResources},
        handle::RunHandle,
    },
    execute,
    queue::FairQueue,
};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(3);

/// Each kind of run has its own limit, so that long applies do not delay plans.
pub struct ConcurrencyLimits {
    pub fetch: Arc<FairQueue>,
    pub replicate: Arc<FairQueue>,
    pub plan: Arc<FairQueue>,
    pub apply: Arc<FairQueue>,
}

impl ConcurrencyLimits {
    /// The same queue for every kind of run.
    pub fn uniform(queue: Arc<FairQueue>) -> Self {
        Self {
            fetch: queue.clone(),
            replicate: queue.clone(),
            plan: queue.clone(),
            apply: queue,
        }
    }
}

pub struct InProcessExecutor {
    resources: Arc<SharedResources>,
    limits: ConcurrencyLimits,
    on_change: Arc<dyn Fn(&WorkspaceRef) + Send + Sync>,
    runs: Arc<Runs>,
    /// Receives the spans of runs, if tracing is enabled.
    exporter: Option<Sender<TraceSpan>>,
    job: Option<Arc<JobResources>>,
}

#[derive(Default)]
struct Runs {
    by_workspace: Mutex<BTreeMap<String, Entry>>,
    finished: Notify,
}

/// The run of one Workspace, or its result until the status records it.
struct Entry {
    info: RunInfo,
    handle: Arc<RunHandle>,
    /// Whether the Workspace is gone, so that the result has no reader.
    orphaned: bool,
}

impl Runs {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, Entry>> {
        self.by_workspace.lock()
    }

    fn handle(&self, id: &RunId) -> Option<Arc<RunHandle>> {
        self.lock()
            .get(&id.workspace_uid)
            .filter(|entry| entry.info.id == *id)
            .map(|entry| entry.handle.clone())
    }

    fn remove_finished_if(&self, workspace_uid: &str, condition: impl FnOnce(&Entry) -> bool) {
        let mut runs = self.lock();
        let is_removable = runs
            .get(workspace_uid)
            .is_some_and(|entry| entry.handle.is_finished() && condition(entry));
        if is_removable {
            runs.remove(workspace_uid);
        }
    }
}

impl InProcessExecutor {
    /// Creates an executor without runs. `on_change` is called when a run changes state, and periodically while it
    /// makes progress.
    pub fn new(
        resources: Arc<SharedResources>,
        limits: ConcurrencyLimits,
        exporter: Option<Sender<TraceSpan>>,
        on_change: impl Fn(&WorkspaceRef) + Send + Sync + 'static,
    ) -> Self {
        Self {
            resources,
            limits,
            on_change: Arc::new(on_change),
            runs: Arc::default(),
            exporter,
            job: None,
        }
    }

    /// Makes this the executor of one run in a Job.
    pub fn in_job(self, job: JobResources) -> Self {
        Self {
            job: Some(Arc::new(job)),
            ..self
        }
    }

    /// Whether the run still waits for a slot or for memory.
    pub fn is_queued(&self, run: &RunInfo) -> bool {
        self.runs.handle(&run.id).is_some_and(|handle| handle.is_queued())
    }

    /// Stops all runs and waits until they have finished.
    ///
    /// `grace` is the time until the process is killed, if it is known.
    pub async fn drain(&self, grace: Option<Duration>) {
        loop {
            // Subscribe first, so that a run that finishes after the check below is not missed.
            let finished = self.runs.finished.notified();
            {
                let runs = self.runs.lock();
                if runs.values().all(|entry| entry.handle.is_finished()) {
                    return;
                }
                for entry in runs.values() {
                    entry.handle.shut_down(grace);
                }
            }
            finished.await;
        }
    }

    /// The Workspaces that have a run or a result that is not recorded yet.
    pub fn workspaces(&self) -> Vec<WorkspaceRef> {
        self.runs
            .lock()
            .values()
            .map(|entry| entry.info.workspace.clone())
            .collect()
    }

    pub fn run(&self, workspace_uid: &str) -> Option<Run> {
        let runs = self.runs.lock();
        let entry = runs.get(workspace_uid)?;
        Some(entry.handle.to_run(entry.info.clone()))
    }

    /// Stores `error` as the result of a run whose Job could not be started. No Job exists that could report the
    /// failure.
    pub(super) fn record_failure(&self, info: RunInfo, error: RunError) {
        let handle = Arc::new(RunHandle::new(info.kind, || {}));
        handle.finish(Err(error).into());

        let workspace = info.workspace.clone();
        self.runs.lock().entry(workspace.uid.clone()).or_insert(Entry {
            info,
            handle,
            orphaned: false,
        });
        (self.on_change)(&workspace);
    }

    fn queue(&self, kind: RunKind) -> Arc<FairQueue> {
        match kind {
            RunKind::Fetch(_) => self.limits.fetch.clone(),
            // The outage of an object store must not use up the slots of other runs.
            RunKind::Replicate => self.limits.replicate.clone(),
            RunKind::Plan(..)
            | RunKind::Settle
            | RunKind::Reencrypt
            | RunKind::Apply(PlanKind::Operation) => self.limits.plan.clone(),
            RunKind::Apply(_) => self.limits.apply.clone(),
            // These runs are short and must not wait for other Workspaces, so they bypass the shared queues.
            RunKind::Finalize | RunKind::StoreHolds => FairQueue::new(1),
        }
    }
}

#[async_trait]
impl Executor for InProcessExecutor {
    async fn start(&self, request: RunRequest, keys: WorkspaceKeys) -> Result<(), ExecutorError> {
        let info = request.info.clone();
        let uid = info.id.workspace_uid.clone();
        let mut entries = self.runs.lock();
        if let Some(entry) = entries.get(&uid) {
            return if entry.info.id == info.id {
                Ok(())
            } else {
                Err(ExecutorError::Busy)
            };
        }

        let on_change = self.on_change.clone();
        let workspace = info.workspace.clone();
        let trace = self
            .exporter
            .clone()
            .map(|exporter| RunTrace::new(exporter, &info));
        let span = spans::run(&info, trace.as_ref().map(RunTrace::id));
        let handle = Arc::new(RunHandle::new(info.kind, move || on_change(&workspace)).with_trace(trace));
        let env = RunEnv {
            shared: self.resources.clone(),
            keys,
            queue: self.queue(info.kind),
            job: self.job.clone(),
        };

        let crash = crash_error(&request);
        let mut task = tokio::spawn(execute(env, request, handle.clone()).instrument(span.clone()));
        entries.insert(
            uid.clone(),
            Entry {
                info,
                handle: handle.clone(),
                orphaned: false,
            },
        );

        // A separate task reports progress, so that reports continue if the run is busy or panics.
        let runs = self.runs.clone();
        let report = async move {
            let result = loop {
                match timeout(PROGRESS_INTERVAL, &mut task).await {
                    Ok(result) => break result,
                    Err(_) => handle.report(),
                }
            };

            handle.finish(result.unwrap_or_else(|error| {
                tracing::error!(%error, "a run ended unexpectedly");
                Err(crash).into()
            }));
            runs.remove_finished_if(&uid, |entry| entry.orphaned);
            runs.finished.notify_waiters();
        };
        tokio::spawn(report.instrument(span));
        Ok(())
    }

    fn has_local_run(&self, workspace_uid: &str) -> bool {
        self.runs.lock().contains_key(workspace_uid)
    }

    async fn current(&self, _: &str, _: &str, uid: &str) -> Result<Option<Run>, ExecutorError> {
        Ok(self.run(uid))
    }

    async fn confirm(&self, run: &RunInfo) -> Result<(), ExecutorError> {
        if let Some(handle) = self.runs.handle(&run.id) {
            handle.confirm();
        }
        Ok(())
    }

    async fn cancel(&self, run: &RunInfo) -> Result<(), ExecutorError> {
        if let Some(handle) = self.runs.handle(&run.id) {
            handle.stop.set();
        }
        Ok(())
    }

    async fn remove(&self, run: &RunInfo) -> Result<(), ExecutorError> {
        self.runs
            .remove_finished_if(&run.id.workspace_uid, |entry| entry.info.id == run.id);
        Ok(())
    }

    async fn reject_orphans(&self, namespace: &str, name: &str, current_uid: Option<&str>) {
        for entry in self.runs.lock().values_mut() {
            let workspace = &entry.info.workspace;
            let has_name = workspace.namespace == namespace && workspace.name == name;
            let is_orphan = has_name && Some(&*workspace.uid) != current_uid;
            if is_orphan && matches!(entry.handle.state(), RunState::AwaitingConfirmation { .. }) {
                entry.orphaned = true;
                entry.handle.stop.set();
            }
        }
    }

    async fn forget(&self, namespace: &str, workspace_uid: &str) {
        self.resources.stop_idle_providers(namespace, workspace_uid);
        if let Some(entry) = self.runs.lock().get_mut(workspace_uid) {
            entry.orphaned = true;
            entry.handle.stop.set();
        }
        self.runs.remove_finished_if(workspace_uid, |_| true);
    }
}

/// The result of a run that panics. It is retried with backoff like any other failure.
fn crash_error(request: &RunRequest) -> RunError {
    let message = "The run failed because of an internal error and will be retried. See the operator's log.";
    match &request.action {
        RunAction::Fetch(fetch) => RunError::fetch_failed(fetch, None, message.to_owned()),
        _ => RunError::failed(Reason::Interrupted, message),
    }
}
