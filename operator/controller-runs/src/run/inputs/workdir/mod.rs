//! The private, writable working directory of a run.
//!
//! Its path depends only on the Workspace's namespace and name, so `path.cwd` and `abspath` are the same in every run.
//!
//! A run starts with exactly the requested files. If the existing directory has exactly those files, it is reused, and
//! so are the provider processes that were started in it. Otherwise it is replaced as a whole, because the operator
//! never writes into a directory that a provider can modify.
//!
//! `snapshot` describes the contents of a directory, `layers` combines such descriptions, and `disk` does the I/O.

mod disk;
mod layers;
mod snapshot;

use std::{
    collections::BTreeMap,
    fs, io,
    num::NonZeroU32,
    path::{Path, PathBuf},
    sync::{
        Arc, Weak,
        atomic::{AtomicU64, Ordering},
    },
};

use ashlar_controller_model::sources::bundle::Bundle;
use ashlar_port::StopFlag;
use parking_lot::Mutex;
use sha2::{Digest, Sha256};

pub use self::disk::remove;
pub(crate) use self::{
    disk::{ScanError, is_written, list_below, read_files},
    snapshot::{Changes, Snapshot},
};

/// The working directories of this process.
pub struct Workdirs {
    base: PathBuf,
    /// The user that providers run as, if it is not the operator's.
    owner: Option<NonZeroU32>,
    live: Mutex<BTreeMap<PathBuf, Weak<Workdir>>>,
    /// The number in the next temporary name.
    next: AtomicU64,
}

/// A working directory. It is removed when the last run or idle provider process releases it.
pub struct Workdir {
    path: PathBuf,
    /// Identifies the Workspace or the preview that may reuse the directory.
    user: String,
    all: Arc<Workdirs>,
}

impl Workdirs {
    pub fn new(base: PathBuf, owner: Option<NonZeroU32>) -> Arc<Self> {
        Arc::new(Self {
            base,
            owner,
            live: Mutex::default(),
            // Avoids the names of anything that an earlier process left behind.
            next: AtomicU64::new(ashlar_clock::now().as_microsecond().cast_unsigned()),
        })
    }

    pub fn path(&self, name: &Path) -> PathBuf {
        self.base.join(name)
    }

    /// Returns the directory `name` with exactly `files` in it. Blocks.
    pub fn prepare(
        self: &Arc<Self>,
        name: &Path,
        workspace_uid: &str,
        files: &Snapshot,
    ) -> io::Result<Arc<Workdir>> {
        self.prepare_unless(name, workspace_uid, files, &StopFlag::new())
    }

    /// Like [`Self::prepare`], but fails instead of replacing the directory once `stop` is set. A preview uses this,
    /// because another run sets the preview's `stop` when it takes the directory over.
    pub(crate) fn prepare_unless(
        self: &Arc<Self>,
        name: &Path,
        user: &str,
        files: &Snapshot,
        stop: &StopFlag,
    ) -> io::Result<Arc<Workdir>> {
        let path = self.path(name);
        let existing = self.live.lock().get(&path).and_then(Weak::upgrade);
        if let Some(existing) = existing
            && existing.user == user
            && disk::scan(&path, files, 0)
                .is_ok_and(|scan| scan.changes.is_empty() && !scan.has_other_changes)
        {
            return Ok(existing);
        }

        // Write the files under a temporary name, where no provider can reach them, and then swap the directories.
        let draft = self.base.join(self.unused_name());
        let replaced = path.with_file_name(self.unused_name());
        let prepared = disk::write(&draft, files, self.owner).and_then(|()| {
            let mut live = self.live.lock();
            if stop.is_set() {
                return Err(io::ErrorKind::Interrupted.into());
            }

            fs::create_dir_all(path.parent().unwrap_or(&self.base))?;
            if path.exists() {
                fs::rename(&path, &replaced)?;
            }
            fs::rename(&draft, &path)?;

            let workdir = Arc::new(Workdir {
                path: path.clone(),
                user: user.to_owned(),
                all: self.clone(),
            });
            live.insert(path, Arc::downgrade(&workdir));
            Ok(workdir)
        });

        remove(&draft);
        remove(&replaced);
        prepared
    }

    /// A unique name. It starts with a dot, so that it cannot collide with a namespace or Workspace.
    fn unused_name(&self) -> String {
        format!(".{}", self.next.fetch_add(1, Ordering::Relaxed))
    }
}

impl Workdir {
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The directory of the bundle's root module.
    pub fn root(&self, bundle: &Bundle) -> PathBuf {
        self.path.join(&bundle.root).components().collect()
    }

    /// Reads how the directory differs from `initial`. New and modified files may total `limit` bytes. Blocks.
    pub fn changes(&self, initial: &Snapshot, limit: u64) -> Result<Changes, ScanError> {
        disk::scan(&self.path, initial, limit).map(|scan| scan.changes)
    }
}

impl Drop for Workdir {
    fn drop(&mut self) {
        let retired = self.path.with_file_name(self.all.unused_name());
        {
            let mut live = self.all.live.lock();
            // A newer directory may have taken over the path.
            if live.get(&self.path).is_some_and(|newer| newer.strong_count() > 0) {
                return;
            }
            live.remove(&self.path);
            if fs::rename(&self.path, &retired).is_err() {
                remove(&self.path);
            }
        }
        remove(&retired);

        if let Some(namespace) = self.path.parent().filter(|parent| *parent != self.all.base) {
            let _live = self.all.live.lock();
            // Fails while other Workspaces of the namespace have a directory.
            let _ = fs::remove_dir(namespace);
        }
    }
}

/// The name of the directory in which a plan was created, for plans that are stored in the old format 1. Such a plan
/// can contain the directory's path, so it must be applied in the same directory.
pub(crate) fn format_1_name(workspace_uid: &str, bundle: &Bundle) -> PathBuf {
    let files = bundle
        .files
        .iter()
        .flat_map(|(name, bytes)| [name.as_bytes(), &**bytes]);

    let mut hash = Sha256::new();
    for part in std::iter::once(bundle.root.as_bytes()).chain(files) {
        hash.update((part.len() as u64).to_be_bytes());
        hash.update(part);
    }
    format!("{workspace_uid}-{}", hex::encode(&hash.finalize()[..16])).into()
}

/// How often `text` contains a [`format_1_name`] of this Workspace, for any bundle.
pub(crate) fn count_format_1_names(workspace_uid: &str, text: &str) -> usize {
    text.split(workspace_uid)
        .skip(1)
        .filter_map(|rest| rest.strip_prefix('-')?.get(..32))
        .filter(|hash| hash.bytes().all(|byte| byte.is_ascii_hexdigit()))
        .count()
}

#[cfg(test)]
mod tests;
