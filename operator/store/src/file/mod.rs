//! The CLI's store: a state file as in Terraform's `local` backend, with a journal in `.ashlar`.
//!
//! One process at a time can open a state, and holds its lock until the store is dropped. File I/O runs on blocking
//! threads.
//!
//! | Module | Contents |
//! |---|---|
//! | `locked` | Reads, saves and journals a state under its lock |
//! | `lock` | The lock, which excludes other Ashlar processes and Terraform |
//! | `paths` | The paths of a state and its related files |
//! | `disk` | Atomic and durable file operations |
//! | `workspaces` | Lists, creates and selects Terraform workspaces |

mod disk;
mod lock;
mod locked;
mod paths;
mod workspaces;

use std::sync::Arc;

use ashlar_diag::{Diag, Diags};
use ashlar_port::{Record, RunStore, StateEncoder};
use async_trait::async_trait;
use parking_lot::Mutex;

#[doc(hidden)]
pub use self::create_ignored_directory as make_own_folder;
pub use self::{
    lock::OpenError,
    paths::{StateFile, create_ignored_directory},
    workspaces::{DEFAULT, Workspaces},
};
use self::{
    locked::{LockedState, SAVE_FAILED, encoder_of, read_unlocked},
    paths::Paths,
};
pub use crate::workspace_name::is_workspace_name;
use crate::{LockInfo, PulledState, Recovered};

/// A local state that this process has locked.
#[derive(Clone)]
pub struct FileStore {
    inner: Arc<Mutex<LockedState>>,
}

impl FileStore {
    /// Locks and reads the state. If the journal has changes from an interrupted run, saves them first. `operation`
    /// appears in the lock information, for example `OperationTypeApply`.
    pub async fn open(file: impl Into<StateFile>, operation: &str) -> Result<(Self, Recovered), Diags> {
        Self::try_open(file, operation)
            .await
            .map_err(OpenError::into_diags)
    }

    /// Like [`FileStore::open`], but distinguishes a held lock from other failures.
    pub async fn try_open(
        file: impl Into<StateFile>,
        operation: &str,
    ) -> Result<(Self, Recovered), OpenError> {
        let (paths, info) = lock_request(file.into(), operation);
        let (inner, recovered) = blocking(move || Ok(LockedState::open(paths, &info))).await??;
        let inner = Arc::new(Mutex::new(inner));
        Ok((Self { inner }, recovered))
    }

    /// Reads the state and its journal without locking. Do not call this while this process has the store open, because
    /// closing any descriptor of the state file releases the `fcntl` lock that excludes Terraform.
    pub async fn peek(file: impl Into<StateFile>) -> Result<Recovered, Diags> {
        let paths = Paths::of(&file.into());
        blocking(move || Ok(read_unlocked(&paths)?.0)).await
    }

    /// Like [`FileStore::peek`], but also returns the encoded state file.
    pub async fn pull(file: impl Into<StateFile>) -> Result<PulledState, Diags> {
        let paths = Paths::of(&file.into());
        blocking(move || {
            let (recovered, stored) = read_unlocked(&paths)?;
            PulledState::new(recovered, stored)
        })
        .await
    }

    /// Records that the apply of this plan is starting, which consumes its approval.
    pub async fn begin(&self, digest: &str) -> Result<(), Diags> {
        let digest = digest.to_owned();
        self.with_inner(move |inner| {
            disk::write(&inner.paths.begun, digest.as_bytes(), |_| Ok(()))
                .map(drop)
                .map_err(|error| error.diags(SAVE_FAILED))
        })
        .await
    }

    /// Adds a timestamp to the name of this run's backup, so that a later apply does not overwrite the backup of a
    /// manual edit.
    pub async fn use_timestamped_backup(&self) -> Result<(), Diags> {
        self.with_inner(|inner| {
            let now = jiff::Timestamp::now().as_second();
            let stem = inner.paths.backup.file_stem().unwrap_or_default().to_owned();

            // A script can make several edits within one second.
            for second in now.. {
                let name = format!("{}.{second}.backup", stem.to_string_lossy());
                inner.paths.backup.set_file_name(name);
                if !inner.paths.backup.exists() {
                    break;
                }
            }
            Ok(())
        })
        .await
    }

    /// Journals the outcomes of *uncertain* changes, which an interrupted run began without recording a result. Call
    /// this before the apply starts. Every state that is saved afterwards must include these outcomes.
    pub async fn record_resolutions(&self, records: Vec<Record>) -> Result<(), Diags> {
        self.with_inner(move |inner| {
            inner.append(records)?;
            // `save` assumes that the state includes all records up to `base_record`, and now these records too.
            inner.base_record = inner.journal.last();
            Ok(())
        })
        .await
    }

    /// Runs `work` on a blocking thread, with exclusive access to the open files.
    async fn with_inner<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut LockedState) -> Result<T, Diags> + Send + 'static,
    ) -> Result<T, Diags> {
        let inner = self.inner.clone();
        blocking(move || work(&mut inner.lock())).await
    }
}

#[async_trait]
impl RunStore for FileStore {
    async fn journal(&self, records: Vec<Record>) -> Result<(), Diags> {
        self.with_inner(move |inner| inner.append(records)).await
    }

    async fn save(&self, state: Vec<u8>, covered: usize) -> Result<(), Diags> {
        self.save_streamed(encoder_of(state), covered).await
    }

    async fn save_streamed(&self, encode: StateEncoder, covered: usize) -> Result<(), Diags> {
        self.with_inner(move |inner| inner.save(encode, covered)).await
    }
}

/// The lock on a local state that this process only reads. Dropping it releases the lock.
pub struct StateLock {
    _guard: Box<dyn Send>,
}

impl StateLock {
    /// Like [`FileStore::try_open`], this locks and reads the state, and saves the changes of an interrupted run. If
    /// there is no journal, it does not hash the state, and is therefore faster for a large state.
    pub async fn try_open(
        file: impl Into<StateFile>,
        operation: &str,
    ) -> Result<(Self, Recovered), OpenError> {
        let (paths, info) = lock_request(file.into(), operation);
        let (guard, recovered) = blocking(move || Ok(LockedState::open_read_only(paths, &info))).await??;
        Ok((Self { _guard: guard }, recovered))
    }
}

/// The files to lock, and the description of this process as the lock's holder.
fn lock_request(file: StateFile, operation: &str) -> (Paths, LockInfo) {
    let paths = Paths::of(&file);
    let info = LockInfo {
        path: file.name,
        ..LockInfo::here(operation)
    };
    (paths, info)
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Diags> + Send + 'static,
) -> Result<T, Diags> {
    let detail = "A state file operation stopped unexpectedly. Run the command again.";
    let result = tokio::task::spawn_blocking(work).await;
    result.map_err(|_| Diag::error(SAVE_FAILED, detail))?
}

#[cfg(test)]
mod tests;
