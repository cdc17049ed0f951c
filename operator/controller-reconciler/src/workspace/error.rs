//! Errors that abort a reconcile. Problems with a Workspace itself are reported in its status instead.

use ashlar_controller_model::message::api_error;
use ashlar_controller_runs::executor::ExecutorError;

#[derive(Debug, thiserror::Error)]
pub enum ReconcileError {
    #[error("failed to {action}: {}", api_error(.cause))]
    Api {
        action: &'static str,
        cause: Box<kube::Error>,
    },
    #[error(transparent)]
    Executor(#[from] ExecutorError),
    #[error("failed to look for an earlier state: {0}")]
    Search(String),
    #[error("failed to delete the stored plans: {0}")]
    Cleanup(String),
    #[error("failed to release the outputs: {0}")]
    Outputs(String),
    #[error("failed to access the state lock: {0}")]
    Lock(String),
    #[error("internal error: the inputs for the decided run were not resolved")]
    Unresolved,
}

impl ReconcileError {
    pub(super) fn api(action: &'static str) -> impl FnOnce(kube::Error) -> Self {
        move |cause| Self::Api {
            action,
            cause: Box::new(cause),
        }
    }

    /// Whether the Workspace or its run changed after it was read.
    pub(super) fn is_conflict(&self) -> bool {
        let Self::Api { cause, .. } = self else {
            return matches!(self, Self::Executor(ExecutorError::Busy));
        };
        matches!(&**cause, kube::Error::Api(status) if status.code == 409)
    }
}
