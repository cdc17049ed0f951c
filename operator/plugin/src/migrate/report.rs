//! Collects the notes and errors of the conversion of one object.

/// Messages about one object. They name fields, and never quote a value that could be sensitive.
#[derive(Default)]
pub(super) struct Report {
    pub(super) notes: Vec<String>,
    /// Any error prevents the conversion.
    pub(super) errors: Vec<String>,
    /// Paths of the unmapped fields whose value matches what a Workspace already does.
    pub(super) without_effect: Vec<String>,
}

impl Report {
    pub(super) fn note(&mut self, path: &str, message: impl AsRef<str>) {
        self.notes.push(format!("{path}: {}", message.as_ref()));
    }

    pub(super) fn error(&mut self, path: &str, message: impl AsRef<str>) {
        self.errors.push(format!("{path}: {}", message.as_ref()));
    }
}
