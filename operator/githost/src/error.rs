//! The error type of all operations on a Git host.

use std::time::Duration;

pub(crate) type Result<T, E = HostError> = std::result::Result<T, E>;

/// A failed operation on a Git host.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{message}")]
#[non_exhaustive]
pub struct HostError {
    /// The category of the failure.
    pub kind: HostErrorKind,
    /// The message for the user: what failed, and how to fix it. It never contains a token.
    pub message: String,
    /// The time until the host accepts requests again, if it has asked for a pause.
    pub retry_after: Option<Duration>,
}

/// The category of a [`HostError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HostErrorKind {
    /// The settings or the Secret are invalid, the repository has moved, or the operator's limits block the request.
    Invalid,
    /// The host rejected the request with a 4xx status.
    Rejected,
    /// The connection failed, or the host returned a 5xx status, a rate limit or a malformed response.
    Unavailable,
}

impl HostError {
    /// Creates an error without a delay.
    pub fn new(kind: HostErrorKind, message: impl Into<String>) -> Self {
        Self {
            kind,
            message: message.into(),
            retry_after: None,
        }
    }

    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self::new(HostErrorKind::Invalid, message)
    }
}
