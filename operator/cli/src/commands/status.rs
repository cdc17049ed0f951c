//! The exit status that scripts distinguish from success and failure.

use std::process::ExitCode;

/// The plan has changes with `--detailed-exitcode`, or differs from Terraform's with `--compare`.
pub(super) fn has_differences() -> ExitCode {
    ExitCode::from(2)
}
