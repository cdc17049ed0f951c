//! The two ways in which planning an Operation can fail.

use ashlar_controller_model::run::result::RunError;

use crate::run::context::session::RunSession;

pub(super) enum Error {
    /// The Operation fails, and the Workspace continues.
    Invalid(String),
    /// The run is retried.
    Run(RunError),
}

impl Error {
    /// A failure to read an object or a state ends the Operation, because retries would block the Workspace.
    pub(super) fn of_read(session: &RunSession, error: RunError) -> Self {
        match error {
            RunError::Failed { message, .. } if !session.handle.stop.is_set() => Self::Invalid(message),
            error => Self::Run(error),
        }
    }
}
