//! Reads and writes the JSON files in `.ashlar`, a directory that Git ignores.

use std::path::Path;

use anyhow::Context;
use serde::{Serialize, de::DeserializeOwned};

/// Returns `None` if the file does not exist. `advice` explains what to do if it is corrupt.
pub(crate) fn read<T: DeserializeOwned>(path: &Path, advice: &str) -> anyhow::Result<Option<T>> {
    let name = path.display();
    match std::fs::read(path) {
        Ok(bytes) => serde_json::from_slice(&bytes)
            .map(Some)
            .with_context(|| format!("Failed to parse {name} ({advice})")),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error).with_context(|| format!("Failed to read {name}")),
    }
}

/// Replaces a file atomically. Only the owner can read it.
pub(crate) fn write(path: &Path, value: &impl Serialize) -> anyhow::Result<()> {
    let attempt = || -> anyhow::Result<()> {
        let dir = path.parent().unwrap_or(path);
        ashlar_store::file::create_ignored_directory(dir)?;
        let mut file = tempfile::NamedTempFile::new_in(dir)?;
        serde_json::to_writer_pretty(&mut file, value)?;
        file.as_file().sync_all()?;
        file.persist(path)?;
        Ok(())
    };
    attempt().with_context(|| format!("Failed to write {}", path.display()))
}
