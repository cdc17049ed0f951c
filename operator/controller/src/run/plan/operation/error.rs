//! The two ways in which planning an Operation can fail.

use crate::model::result::RunError;

pub(super) enum Error {
    /// The Operation fails, and the Workspace continues.
    Invalid(String),
    /// The run is retried.
    Run(RunError),
}
