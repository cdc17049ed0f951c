//! The life cycle of a run, as the reconciler sees it.

use ashlar_api::ProgressStatus;
use serde::{Deserialize, Serialize};

use crate::run::{
    request::RunInfo,
    result::{RunError, RunResult},
    transcript::Transcript,
};

/// A run as its executor reports it.
#[derive(Clone, Debug, PartialEq)]
pub struct Run {
    pub info: RunInfo,
    pub state: RunState,
    pub transcript: Transcript,
    /// Whether the run executes in a Job, and therefore does not depend on this replica.
    pub is_job: bool,
    /// Why the Pod of a Job has not started yet.
    pub pending: Option<String>,
    /// Whether a Job is about to change in a way that triggers no reconcile, such as the rejection of its Pod.
    pub needs_quick_poll: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub enum RunState {
    /// The run does not hold the state lock. It is waiting for a concurrency slot or for the lock, or it is a fetch.
    #[default]
    Started,
    /// The run waits for the reconciler to confirm its precondition. Only a plan run can wait without the lock.
    AwaitingConfirmation {
        lock_id: Option<String>,
    },
    Running {
        lock_id: Option<String>,
        progress: ProgressStatus,
        stopping: Option<StopCause>,
    },
    Finished(Box<RunResult>),
}

impl RunState {
    /// The state of a run that has just been confirmed, or that needs no confirmation.
    pub fn running(lock_id: Option<String>) -> Self {
        Self::Running {
            lock_id,
            progress: ProgressStatus::default(),
            stopping: None,
        }
    }

    pub fn failed(error: RunError) -> Self {
        Self::Finished(Box::new(Err(error).into()))
    }
}

/// Why a run starts no more operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StopCause {
    Timeout,
    /// The run was cancelled or lost the state lock.
    Cancelled,
}

impl Run {
    pub fn result(&self) -> Option<&RunResult> {
        match &self.state {
            RunState::Finished(result) => Some(result),
            _ => None,
        }
    }
}
