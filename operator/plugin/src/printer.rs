//! Writes results to standard output, and everything else to standard error. The text has no colors, and its lines end with
//! a line feed on every system, as kubectl's do.

use std::io::Write;

#[derive(Clone, Copy)]
pub(crate) struct Printer;

impl Printer {
    /// Write errors, such as a closed pipe, are ignored.
    pub(crate) fn result(&self, text: &str) {
        let _ = std::io::stdout().lock().write_all(text.as_bytes());
    }

    /// Prints a line to standard error.
    pub(crate) fn note(&self, line: &str) {
        let _ = std::io::stderr().write_all([line, "\n"].concat().as_bytes());
    }

    pub(crate) fn error(&self, text: &str) {
        self.note(&format!("Error: {text}"));
    }
}
