//! Errors that abort a reconcile. Problems with a Workspace itself are reported in its status instead.

use ashlar_controller_model::reporting::message::api_error;
use ashlar_controller_runs::executor::ExecutorError;
use http::StatusCode;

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
    /// Wraps an error of the API server, for `map_err`. `action` completes "failed to".
    pub(super) fn api(action: &'static str) -> impl FnOnce(kube::Error) -> Self {
        move |cause| Self::Api {
            action,
            cause: Box::new(cause),
        }
    }

    /// Whether the Workspace or its run changed after it was read.
    pub(super) fn is_conflict(&self) -> bool {
        match self {
            Self::Api { cause, .. } => {
                matches!(&**cause, kube::Error::Api(status) if status.code == StatusCode::CONFLICT)
            }
            Self::Executor(ExecutorError::Busy) => true,
            _ => false,
        }
    }
}
