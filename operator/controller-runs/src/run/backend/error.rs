//! Why a backend or replica cannot be used.

use ashlar_controller_model::reporting::message::{Redactor, truncate};
use ashlar_sources::{FetchError, FetchErrorKind};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(in crate::run) enum BackendError {
    /// The settings must be changed.
    #[error("{0}")]
    Invalid(String),
    /// A retry may succeed.
    #[error("{0}")]
    Unavailable(String),
}

impl BackendError {
    /// Prepares the error for the status. `context` is a sentence that names the failed action.
    pub(super) fn for_status(mut self, context: &str, redactor: &Redactor) -> Self {
        let (Self::Invalid(message) | Self::Unavailable(message)) = &mut self;
        let text = format!("{context} {}", redactor.redact_message(message));
        *message = truncate(&ashlar_api::escape_message(&text));
        self
    }
}

impl From<FetchError> for BackendError {
    fn from(error: FetchError) -> Self {
        match error.kind {
            FetchErrorKind::Asked => Self::Invalid(error.text),
            _ => Self::Unavailable(error.text),
        }
    }
}
