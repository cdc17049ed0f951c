//! The lock on a local state, which excludes both other Ashlar processes and Terraform.
//!
//! Ashlar holds an `flock` on a separate file, and also the `fcntl` lock that Terraform takes on the state file.
//! Closing *any* descriptor of a file releases the process's `fcntl` lock, so the state file must not be opened again
//! while it is locked. The kernel releases both locks when the process exits.

use std::{
    fs::{self, File, OpenOptions, TryLockError},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use ashlar_diag::{Diag, Diags};
use rustix::fs::{FlockOperation, fcntl_lock};

use super::disk::{self, DiskError};
use crate::LockInfo;

pub(super) const SUMMARY: &str = "Error acquiring the state lock";

/// The reason that a local state could not be opened.
#[derive(Debug)]
#[non_exhaustive]
pub enum OpenError {
    /// Another operation holds the lock, so a later attempt can succeed.
    Locked(Diags),
    /// A file is inaccessible or invalid.
    Failed(Diags),
}

impl OpenError {
    /// The diagnostics to report.
    pub fn into_diags(self) -> Diags {
        let (Self::Locked(diags) | Self::Failed(diags)) = self;
        diags
    }
}

impl From<Diags> for OpenError {
    fn from(diags: Diags) -> Self {
        Self::Failed(diags)
    }
}

/// Ashlar's `flock`, which is held until this value is dropped.
pub(super) struct Lock {
    /// Closing the file releases the lock.
    _file: File,
    info_file: PathBuf,
    /// Whether this process wrote `info_file`, and must therefore remove it.
    wrote_info: bool,
}

/// How many times the lock is tried. It can remain held briefly after its holder has released it, because a forked child
/// shares all descriptors until it calls `exec`.
const MAX_ATTEMPTS: u32 = 20;
const RETRY_DELAY: std::time::Duration = std::time::Duration::from_millis(50);

fn lock_with_retries(file: &File) -> Result<(), TryLockError> {
    for _ in 1..MAX_ATTEMPTS {
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => std::thread::sleep(RETRY_DELAY),
            other => return other,
        }
    }
    file.try_lock()
}

impl Lock {
    /// Locks the file at `path`. `info_file` describes the current holder.
    pub(super) fn acquire(path: &Path, info_file: PathBuf) -> Result<Self, OpenError> {
        let file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600)
            .open(path);
        let file = file.map_err(|error| DiskError::new("open", path, error).diags(SUMMARY))?;

        match lock_with_retries(&file) {
            Ok(()) => Ok(Self {
                _file: file,
                info_file,
                wrote_info: false,
            }),
            Err(TryLockError::WouldBlock) => Err(locked_error(&info_file)),
            Err(TryLockError::Error(error)) => Err(DiskError::new("lock", path, error).diags(SUMMARY).into()),
        }
    }

    /// Records the holder. Call this only after [`lock_state`], because until then the info file may belong to
    /// Terraform.
    pub(super) fn write_info(&mut self, info: &LockInfo) -> Result<(), Diags> {
        let written = disk::write(&self.info_file, info.to_json().as_bytes(), |_| Ok(()));
        written.map_err(|error| error.diags(SUMMARY))?;
        self.wrote_info = true;
        Ok(())
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // A leftover info file is harmless: the next holder overwrites it.
        if self.wrote_info
            && let Err(error) = fs::remove_file(&self.info_file)
        {
            tracing::debug!(%error, "failed to remove the lock info file");
        }
    }
}

/// Locks the state file against Terraform.
pub(super) fn lock_state(file: &File) -> std::io::Result<()> {
    Ok(fcntl_lock(file, FlockOperation::NonBlockingLockExclusive)?)
}

/// The error for a locked state, which names the holder.
pub(super) fn locked_error(info_file: &Path) -> OpenError {
    let holder = fs::read_to_string(info_file)
        .ok()
        .and_then(|text| LockInfo::from_json(&text));
    let holder = holder.map_or_else(|| "another process".to_owned(), |info| info.to_string());

    let detail =
        format!("The state is locked by {holder}. Wait for that operation to finish, then try again.");
    OpenError::Locked(Diag::error(SUMMARY, detail).into())
}
