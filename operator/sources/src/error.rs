//! Helpers for the errors of downloads.

use std::{error::Error, fmt, io};

pub(crate) use ashlar_net::error::Result;
pub use ashlar_net::error::{FetchError, FetchErrorKind};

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

/// The error for a source on the local file system, which a restricted egress policy does not allow.
pub(crate) fn local_path_error(address: impl fmt::Display) -> FetchError {
    FetchError::refused(format!(
        "{address} is a local path, which the operator does not read. Use a remote source, or a \
         relative path inside the Workspace's source."
    ))
}
