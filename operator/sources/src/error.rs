//! The error type of all downloads, and helpers for its messages.

use std::{error::Error, fmt, io};

pub(crate) type Result<T, E = FetchError> = std::result::Result<T, E>;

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

impl FetchError {
    pub(crate) fn new(kind: FetchErrorKind, text: impl Into<String>) -> Self {
        Self {
            kind,
            text: text.into(),
        }
    }

    pub(crate) fn invalid(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Asked, text)
    }

    pub(crate) fn absent(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Absent, text)
    }

    pub(crate) fn denied(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Denied, text)
    }

    pub(crate) fn unreachable(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Unreachable, text)
    }

    pub(crate) fn refused(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Refused, text)
    }

    pub(crate) fn changed(text: impl Into<String>) -> Self {
        Self::new(FetchErrorKind::Changed, text)
    }

    pub(crate) fn local(context: &str, error: &io::Error) -> Self {
        Self::new(FetchErrorKind::Local, format!("{context}: {error}"))
    }

    /// Whether a later attempt may succeed without a configuration change.
    pub fn is_transient(&self) -> bool {
        matches!(self.kind, FetchErrorKind::Unreachable | FetchErrorKind::Local)
    }
}

/// Formats an error and its causes on one line.
pub(crate) fn chain(error: &dyn Error) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(source) = next {
        let cause = source.to_string();
        if !text.ends_with(&cause) {
            text.push_str(": ");
            text.push_str(&cause);
        }
        next = source.source();
    }
    text
}

pub(crate) fn storage_error(error: io::Error) -> FetchError {
    FetchError::local("Failed to store the downloaded package", &error)
}

/// Converts a read error. A wrapped [`FetchError`], such as an exceeded limit, is returned unchanged.
pub(crate) fn corrupt_package(error: io::Error) -> FetchError {
    wrapped_error(&error).unwrap_or_else(|| FetchError::refused(format!("The package is corrupt: {error}.")))
}

/// Extracts a [`FetchError`] that was passed through an I/O interface.
pub(crate) fn wrapped_error(error: &io::Error) -> Option<FetchError> {
    error.get_ref()?.downcast_ref().cloned()
}

/// Quotes, escapes and truncates untrusted text for a message.
pub(crate) fn quoted(name: &str) -> String {
    let short: String = name.chars().take(200).collect();
    format!("{short:?}")
}

/// The egress policy does not allow local files.
pub(crate) fn local_path_error(address: impl fmt::Display) -> FetchError {
    FetchError::refused(format!(
        "{address} is a local path, which the operator does not read. Use a remote source, or a \
         relative path inside the Workspace's source."
    ))
}
