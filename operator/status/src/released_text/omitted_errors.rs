//! The line with which the failure message of a Run counts the errors that did not fit.

/// Whether `line` has the form `(and 2 more errors)`.
pub fn is_count(line: &str) -> bool {
    line.starts_with("(and ") && line.ends_with(" more errors)")
}
