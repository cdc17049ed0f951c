//! The directory with the release binary and the latest result of each part. One process uses it at a time.

use std::fs::{self, File, TryLockError};
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use serde::{Deserialize, Serialize};

use super::source::Source;
use super::work::Work;
use crate::release::dist::checksums;
use crate::step::report::{Outcome, Verdict};

/// Everything that a result is valid for.
#[derive(PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Inputs {
    pub(super) source: Source,
    pub(super) work: Work,
    /// The digest of the release binary, if the part builds or tests one and it exists.
    pub(super) binary: Option<String>,
}

/// The stored result of a part.
#[derive(Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) inputs: Inputs,
    pub(super) outcome: Outcome,
}

impl Record {
    /// Whether the part passed with these inputs, and so need not run again.
    pub(super) fn has_passed_with(&self, inputs: &Inputs) -> bool {
        self.outcome.verdict == Verdict::Passed && self.inputs == *inputs
    }
}

pub(super) struct Results {
    directory: PathBuf,
    /// The kernel releases the lock when this process ends, for any reason.
    _lock: File,
}

impl Results {
    /// Creates and locks the directory. Fails if another run has locked it.
    pub(super) fn open(directory: &Path) -> Result<Self> {
        fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))?;
        let path = directory.join("lock");
        let lock = File::create(&path).with_context(|| format!("cannot create {}", path.display()))?;

        match lock.try_lock() {
            Ok(()) => Ok(Self {
                directory: directory.to_owned(),
                _lock: lock,
            }),
            Err(TryLockError::WouldBlock) => bail!(
                "another release check is using {}: wait until it ends, or stop it",
                directory.display()
            ),
            Err(TryLockError::Error(error)) => {
                Err(error).with_context(|| format!("cannot lock {}", path.display()))
            }
        }
    }

    /// The path of the release binary.
    pub(super) fn binary(&self) -> PathBuf {
        self.directory.join("ashlar")
    }

    /// The digest of the release binary, if it exists.
    pub(super) fn binary_digest(&self) -> Result<Option<String>> {
        let binary = self.binary();
        binary.exists().then(|| checksums::digest(&binary)).transpose()
    }

    /// The stored result of the part `name`. A corrupt result is reported, and counts as absent.
    pub(super) fn load(&self, name: &str) -> Result<Option<Record>> {
        let path = self.path(name);
        let bytes = match fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            result => result.with_context(|| format!("cannot read {}", path.display()))?,
        };

        match serde_json::from_slice(&bytes) {
            Ok(record) => Ok(Some(record)),
            Err(error) => {
                eprintln!("warning: ignoring the invalid result {}: {error}", path.display());
                Ok(None)
            }
        }
    }

    /// Replaces the result of the part `name` atomically. The result survives a crash of the machine.
    pub(super) fn store(&self, name: &str, record: &Record) -> Result<()> {
        let path = self.path(name);
        let draft = path.with_extension("draft");
        let write = || -> Result<()> {
            let mut file = File::create(&draft)?;
            file.write_all(&serde_json::to_vec_pretty(record)?)?;
            file.sync_all()?;

            fs::rename(&draft, &path)?;
            Ok(File::open(&self.directory)?.sync_all()?)
        };
        write().with_context(|| format!("cannot write {}", path.display()))
    }

    /// Removes the result of the part `name`, if there is one.
    pub(super) fn discard(&self, name: &str) -> Result<()> {
        let path = self.path(name);
        match fs::remove_file(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            result => result.with_context(|| format!("cannot remove {}", path.display())),
        }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.join(format!("{name}.json"))
    }
}
