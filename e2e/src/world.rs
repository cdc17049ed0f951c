//! The simulated remote system of the test provider `kiln`: a directory of JSON files. See `tests/providers/README.md`.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::eventually;

/// A remote system. Its directory is deleted when this is dropped.
pub struct World {
    directory: TempDir,
}

impl World {
    /// Creates an empty remote system.
    pub fn new() -> Result<Self> {
        Ok(Self {
            directory: tempfile::Builder::new().prefix("w").tempdir_in("/tmp")?,
        })
    }

    /// The value for `KILN_DIR`.
    pub fn path(&self) -> &Path {
        self.directory.path()
    }

    /// Counts the `start`, `finish` or `blocked` events of an operation on the named object. An empty name matches all.
    pub fn count(&self, event: &str, operation: &str, name: &str) -> Result<usize> {
        let log = self.path().join("ops.jsonl");
        if !log.exists() {
            return Ok(0);
        }
        let text = fs::read_to_string(&log)?;
        // A provider may be writing the last line.
        let entries = text
            .split_inclusive('\n')
            .filter(|line| line.ends_with('\n'))
            .map(serde_json::from_str::<Value>)
            .collect::<Result<Vec<_>, _>>()
            .context("failed to parse ops.jsonl")?;
        let is_match = |entry: &&Value| {
            entry["event"] == event && entry["op"] == operation && (name.is_empty() || entry["key"] == name)
        };
        Ok(entries.iter().filter(is_match).count())
    }

    /// The sorted IDs of the existing pots.
    pub fn pots(&self) -> Result<Vec<String>> {
        let directory = self.pot_directory();
        if !directory.exists() {
            return Ok(Vec::new());
        }
        let mut ids = Vec::new();
        for entry in fs::read_dir(directory)? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            ids.extend(name.strip_suffix(".json").map(str::to_owned));
        }
        ids.sort();
        Ok(ids)
    }

    /// Reads a pot.
    pub fn pot(&self, id: &str) -> Result<Value> {
        let text = fs::read(self.pot_file(id)).with_context(|| format!("pot {id} not found"))?;
        Ok(serde_json::from_slice(&text)?)
    }

    /// Creates or replaces a pot without the provider, to simulate an external change.
    pub fn put_pot(&self, id: &str, pot: &Value) -> Result<()> {
        fs::create_dir_all(self.pot_directory())?;
        Ok(fs::write(self.pot_file(id), serde_json::to_vec(pot)?)?)
    }

    /// Deletes a pot without the provider, to simulate an external change.
    pub fn break_pot(&self, id: &str) -> Result<()> {
        fs::remove_file(self.pot_file(id)).with_context(|| format!("pot {id} not found"))
    }

    /// Replaces the list of failures that the provider injects into its calls.
    pub fn faults(&self, faults: &Value) -> Result<()> {
        // The rename is atomic, so the provider never reads a partial file.
        let temporary = self.path().join("faults.new");
        fs::write(&temporary, serde_json::to_vec(faults)?)?;
        Ok(fs::rename(temporary, self.faults_file())?)
    }

    /// Withholds the response to an operation on the named object until [`Self::release`]. An empty name matches all.
    ///
    /// The provider carries out the operation first, so the object of a blocked `create` exists.
    pub fn block(&self, operation: &str, name: &str) -> Result<()> {
        let mut faults: Vec<Value> = match self.faults_file().exists() {
            true => serde_json::from_slice(&fs::read(self.faults_file())?)?,
            false => Vec::new(),
        };
        faults.push(json!({"op": operation, "key": name, "block": true}));
        self.faults(&Value::Array(faults))
    }

    /// Waits until such a call is blocked. A call that was blocked and released earlier also counts.
    pub fn wait_blocked(&self, operation: &str, name: &str) -> Result<()> {
        eventually(&format!("the {operation} call for {name:?} is blocked"), || {
            Ok(self.count("blocked", operation, name)? > 0)
        })
    }

    /// Removes all faults, so that the blocked calls return.
    pub fn release(&self) -> Result<()> {
        self.faults(&json!([]))
    }

    fn faults_file(&self) -> PathBuf {
        self.path().join("faults.json")
    }

    fn pot_directory(&self) -> PathBuf {
        self.path().join("objects/kiln_pot")
    }

    fn pot_file(&self, id: &str) -> PathBuf {
        self.pot_directory().join(format!("{id}.json"))
    }
}
