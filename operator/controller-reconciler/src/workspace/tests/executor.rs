//! An executor for reconciler tests. It runs nothing: the test moves each run through its states.

use std::sync::{Arc, Mutex};

use ashlar_controller_model::run::{
    request::{RunInfo, RunRequest},
    result::{Outcome, RunError, RunResult},
    run_state::{Run, RunState},
};
use ashlar_controller_runs::executor::{Executor, ExecutorError};
use ashlar_store::kube::WorkspaceKeys;
use async_trait::async_trait;
use serde::{Serialize, de::DeserializeOwned};

#[derive(Default)]
pub(crate) struct FakeExecutor(Mutex<Option<FakeRun>>);

#[derive(Clone)]
pub(crate) struct FakeRun {
    pub(crate) request: Arc<RunRequest>,
    pub(crate) state: RunState,
    pub(crate) confirmed: bool,
    pub(crate) cancelled: bool,
}

/// Every request and result passes through its serialized form, as it would to reach another process.
fn round_trip<T: Serialize + DeserializeOwned>(value: &T) -> T {
    rmp_serde::from_slice(&rmp_serde::to_vec_named(value).unwrap()).unwrap()
}

impl FakeExecutor {
    pub(crate) fn run(&self) -> Option<FakeRun> {
        self.0.lock().unwrap().clone()
    }

    /// Continues the run of an earlier process, as a Job does.
    pub(crate) fn adopt(&self, run: FakeRun) {
        *self.0.lock().unwrap() = Some(run);
    }

    pub(crate) fn acquire_lock(&self) {
        self.update(|run| {
            run.state = RunState::AwaitingConfirmation {
                lock_id: Some("lock".to_owned()),
            }
        });
    }

    pub(crate) fn finish(&self, outcome: Result<Outcome, RunError>) {
        self.finish_with(&RunResult::from(outcome));
    }

    pub(crate) fn finish_with(&self, result: &RunResult) {
        self.update(|run| run.state = RunState::Finished(Box::new(round_trip(result))));
    }

    fn update(&self, change: impl FnOnce(&mut FakeRun)) {
        change(self.0.lock().unwrap().as_mut().expect("no run was started"));
    }
}

#[async_trait]
impl Executor for FakeExecutor {
    async fn start(&self, request: RunRequest, _: WorkspaceKeys) -> Result<(), ExecutorError> {
        if self.run().is_some() {
            return Err(ExecutorError::Busy);
        }
        *self.0.lock().unwrap() = Some(FakeRun {
            request: Arc::new(round_trip(&request)),
            state: RunState::Started,
            confirmed: false,
            cancelled: false,
        });
        Ok(())
    }

    fn has_local_run(&self, workspace_uid: &str) -> bool {
        self.run()
            .is_some_and(|run| run.request.info.id.workspace_uid == workspace_uid)
    }

    async fn current(&self, _: &str, _: &str, uid: &str) -> Result<Option<Run>, ExecutorError> {
        Ok(self.run().filter(|_| self.has_local_run(uid)).map(|run| Run {
            info: run.request.info.clone(),
            state: run.state,
            transcript: Default::default(),
            is_job: false,
            pending: None,
            needs_quick_poll: false,
        }))
    }

    async fn confirm(&self, info: &RunInfo) -> Result<(), ExecutorError> {
        self.update(|run| {
            assert_eq!(run.request.info.id, info.id);
            let RunState::AwaitingConfirmation { lock_id } = run.state.clone() else {
                panic!("the run is not awaiting confirmation")
            };
            run.confirmed = true;
            run.state = RunState::Running {
                lock_id,
                progress: Default::default(),
                stopping: None,
            };
        });
        Ok(())
    }

    async fn cancel(&self, _: &RunInfo) -> Result<(), ExecutorError> {
        self.update(|run| run.cancelled = true);
        Ok(())
    }

    async fn remove(&self, _: &RunInfo) -> Result<(), ExecutorError> {
        let run = self.0.lock().unwrap().take().unwrap();
        assert!(matches!(run.state, RunState::Finished(_)));
        Ok(())
    }

    async fn reject_orphans(&self, _: &str, _: &str, current_uid: Option<&str>) {
        self.0
            .lock()
            .unwrap()
            .take_if(|run| Some(&*run.request.info.workspace.uid) != current_uid);
    }

    async fn forget(&self, _: &str, _: &str) {
        self.0.lock().unwrap().take();
    }
}
