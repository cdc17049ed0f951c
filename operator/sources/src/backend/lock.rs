//! The record that Terraform stores with a state lock.

use std::fmt;

use serde_json::Value;

const MAX_FIELD_CHARS: usize = 100;

/// The holder of a backend's lock. Each field is short, printable text, and empty if the lock does not record it.
///
/// The record's `Path` is omitted, because it can contain a SAS token.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BackendLock {
    /// The ID that `terraform force-unlock` takes.
    pub id: String,
    /// The user and host.
    pub who: String,
    /// The operation, such as `OperationTypeApply`.
    pub operation: String,
    /// The time at which the lock was taken.
    pub created: String,
}

impl BackendLock {
    /// Parses a lock record. An invalid record describes an unknown holder.
    pub fn parse(record: &[u8]) -> Self {
        let record: Value = serde_json::from_slice(record).unwrap_or_default();
        let field = |name: &str| printable(record[name].as_str().unwrap_or_default());
        Self {
            id: field("ID"),
            who: field("Who"),
            operation: field("Operation"),
            created: field("Created"),
        }
    }
}

/// Shortens untrusted text, and removes the characters that are unsafe in a message.
pub(super) fn printable(text: &str) -> String {
    let is_printable = |c: &char| c.is_alphanumeric() || c.is_ascii_graphic() || *c == ' ';
    text.chars().filter(is_printable).take(MAX_FIELD_CHARS).collect()
}

impl fmt::Display for BackendLock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.who.is_empty() {
            "an unknown holder"
        } else {
            &self.who
        })?;

        let mut details = Vec::new();
        if !self.operation.is_empty() {
            details.push(self.operation.clone());
        }
        if !self.created.is_empty() {
            details.push(format!("since {}", self.created));
        }
        if !self.id.is_empty() {
            details.push(format!("lock ID {}", self.id));
        }
        if details.is_empty() {
            return Ok(());
        }
        write!(f, " ({})", details.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_holder_is_short_printable_text() {
        let show = |record: &str| BackendLock::parse(record.as_bytes()).to_string();
        let record = r#"{"ID":"1","Operation":"init","Who":"a\u001b\n@b","Created":"noon","Path":"?sig=x"}"#;
        assert_eq!(show(record), "a@b (init, since noon, lock ID 1)");
        assert_eq!(show("<html>"), "an unknown holder");
        assert_eq!(
            show(&format!(r#"{{"Who":"{}"}}"#, "a".repeat(999))).len(),
            MAX_FIELD_CHARS
        );
    }
}
