//! The directory of a world, and its layout.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::Result;
use serde::Serialize;
use tempfile::TempDir;

pub(super) const LOG: &str = "ops.jsonl";
pub(super) const AUTHORITY: &str = "authority.json";
pub(super) const FAULTS: &str = "faults.json";
pub(super) const OBJECTS: &str = "objects";
pub(super) const UNIQUE_NAMES: &str = "unique-names";
const POTS: &str = "objects/kiln_pot";
const POT_COUNTERS: &str = "counters/kiln_pot";

/// The directory that the provider uses as its remote system.
pub struct World {
    directory: PathBuf,
    /// Deletes a temporary world when it is dropped.
    _temporary: Option<TempDir>,
}

impl World {
    /// Creates an empty world with a short path, which is deleted when it is dropped.
    pub fn new() -> Result<Self> {
        let temporary = tempfile::Builder::new().prefix("w").tempdir_in("/tmp")?;
        Ok(Self {
            directory: temporary.path().to_owned(),
            _temporary: Some(temporary),
        })
    }

    /// Creates a world in `directory`, without objects and with an empty log.
    pub fn create(directory: PathBuf) -> Result<Self> {
        for name in [POTS, POT_COUNTERS] {
            fs::create_dir_all(directory.join(name))?;
        }
        fs::write(directory.join(LOG), "")?;
        Ok(Self::open(directory))
    }

    /// Refers to the world in `directory`, and changes nothing.
    pub fn open(directory: impl Into<PathBuf>) -> Self {
        Self {
            directory: directory.into(),
            _temporary: None,
        }
    }

    /// Creates a world with objects of its own, which shares the log, the faults and the ID counters of this one.
    pub fn create_sibling(&self, directory: PathBuf) -> Result<Self> {
        fs::create_dir_all(directory.join(POTS))?;
        for name in [LOG, FAULTS, "ops.seq", "lock", "counters"] {
            std::os::unix::fs::symlink(self.directory.join(name), directory.join(name))?;
        }
        Ok(Self::open(directory))
    }

    /// Copies the pots of `other`, but not its log. Both worlds must come from [`Self::create`].
    pub fn copy_from(&self, other: &Self) -> Result<()> {
        for name in [POTS, POT_COUNTERS] {
            for entry in fs::read_dir(other.directory.join(name))? {
                let entry = entry?;
                fs::copy(entry.path(), self.directory.join(name).join(entry.file_name()))?;
            }
        }
        Ok(())
    }

    /// The value for `KILN_DIR`.
    pub fn path(&self) -> &Path {
        &self.directory
    }
}

/// Writes a JSON file atomically, because a provider may be reading it.
pub(super) fn replace_file(path: &Path, content: &impl Serialize) -> Result<()> {
    let draft = path.with_extension("draft");
    fs::write(&draft, serde_json::to_vec(content)?)?;
    Ok(fs::rename(draft, path)?)
}
