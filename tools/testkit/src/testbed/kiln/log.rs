//! The log in which the provider records its calls.

use std::fs;
use std::io::ErrorKind;
use std::path::PathBuf;

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::Value;

use super::world::{LOG, World};

/// A line of the provider's log. A field that does not apply to the call is empty.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Entry {
    /// The position in the log, from 1.
    pub seq: u64,
    /// The `seq` of the line that started the call.
    pub call: u64,
    /// The stage of the operation: `start`, `blocked` or `finish`.
    pub event: String,
    /// `kiln` or `kilnv5`.
    pub provider: String,
    /// The region in the provider's configuration.
    pub region: String,
    /// The host in the provider's configuration or environment.
    pub host: String,
    /// The ServiceAccount whose token the provider has in `KILN_TOKEN_FILE`.
    pub account: String,
    /// The provider's `KILN_ACCESS_KEY`.
    pub access_key: String,
    /// The operation, such as `create` or `read`.
    pub op: String,
    /// The type of the resource, data source or action.
    #[serde(rename = "type")]
    pub type_name: String,
    /// The name of the object.
    pub key: String,
    /// The ID of the object, once it is known.
    pub id: String,
    /// `ok` or `error` once the operation has finished, or `missing` if an outage hid its object.
    pub result: String,
    /// Data that depends on the operation, such as the object's ID and attributes.
    pub detail: Value,
}

impl Entry {
    /// Whether the operation is a create, update or delete.
    pub fn is_change(&self) -> bool {
        ["create", "update", "delete"].contains(&self.op.as_str())
    }
}

impl World {
    /// The path of the provider's log, which has one JSON object per line.
    pub fn log_path(&self) -> PathBuf {
        self.path().join(LOG)
    }

    /// Reads the log without a line that is still being written. It is empty until the provider's first call.
    pub fn log(&self) -> Result<Vec<Entry>> {
        self.log_from(0)
    }

    /// Like [`Self::log`], without the first `skipped` lines.
    pub fn log_from(&self, skipped: usize) -> Result<Vec<Entry>> {
        let text = match fs::read_to_string(self.log_path()) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
            result => result?,
        };

        let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        lines
            .enumerate()
            .skip(skipped)
            .map(|(index, line)| {
                serde_json::from_str(line)
                    .with_context(|| format!("cannot parse line {} of {LOG}", index + 1))
            })
            .collect()
    }

    /// Counts the `start`, `finish` or `blocked` events of an operation on the named object. An empty name matches all.
    pub fn count(&self, event: &str, operation: &str, name: &str) -> Result<usize> {
        let mut entries = self.log()?;
        entries.retain(|entry| entry.event == event && entry.op == operation);
        entries.retain(|entry| name.is_empty() || entry.key == name);
        Ok(entries.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_complete_lines_count() {
        let world = World::new().unwrap();
        assert_eq!(world.count("start", "create", "").unwrap(), 0);

        let lines = [
            r#"{"event":"start","op":"create","key":"a"}"#,
            r#"{"event":"start","op":"create","key":"b"}"#,
            r#"{"event":"finish","op":"create","key":"a"}"#,
            r#"{"event":"start","op":"cre"#,
        ];
        fs::write(world.log_path(), lines.join("\n")).unwrap();

        assert_eq!(world.count("start", "create", "").unwrap(), 2);
        assert_eq!(world.count("start", "create", "a").unwrap(), 1);
        assert_eq!(world.log_from(2).unwrap().len(), 1);
    }
}
