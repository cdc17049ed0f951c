//! The error type of all downloads.

use std::io;

pub type Result<T, E = FetchError> = std::result::Result<T, E>;

/// A failed download. The message identifies the source, and never contains a credential.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text}")]
pub struct FetchError {
    /// The category of the failure.
    pub kind: FetchErrorKind,
    /// The message for the user: what failed, and how to fix it.
    pub text: String,
}

/// The category of a [`FetchError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FetchErrorKind {
    /// The source or its settings are invalid or unsupported.
    Asked,
    /// The repository, reference, version or package does not exist.
    Absent,
    /// The server rejected the credentials, or its SSH host key could not be verified.
    Denied,
    /// The connection failed or timed out, or the server reported a temporary error.
    Unreachable,
    /// The download violates a limit or the egress policy, or its content is malformed or unsafe.
    Refused,
    /// The content does not match its pin, digest or checksum.
    Changed,
    /// A local operation failed, such as a write to the cache.
    Local,
}

/// Constructors for Ashlar's own crates.
#[doc(hidden)]
impl FetchError {
    pub fn new(kind: FetchErrorKind, text: impl Into<String>) -> Self {
        Self {
            kind,
            text: text.into(),
        }
    }

    pub fn invalid(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Asked, text)
    }

    pub fn absent(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Absent, text)
    }

    pub fn denied(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Denied, text)
    }

    pub fn unreachable(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Unreachable, text)
    }

    pub fn refused(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Refused, text)
    }

    pub fn changed(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Changed, text)
    }

    pub fn local(context: &str, error: &io::Error) -> Self {
        Self::new(FetchErrorKind::Local, format!("{context}: {error}"))
    }
}

impl FetchError {
    /// Whether a later attempt may succeed without a configuration change.
    pub fn is_transient(&self) -> bool {
        matches!(self.kind, FetchErrorKind::Unreachable | FetchErrorKind::Local)
    }

    #[doc(hidden)]
    pub fn is_passing(&self) -> bool {
        self.is_transient()
    }
}
