//! A content-addressed directory with locking and LRU eviction, which several processes and replicas can share.
//!
//! - `sha256-HEX/` is an entry. It is built in a staging directory and renamed, so it is either complete or absent.
//! - `sha256-HEX.use` is the entry's marker. Its first word is the entry's size, and its modification time is the last
//!   use. Users of the entry hold a shared lock on it.
//! - `known/HEX` is an index file, which maps a key to an entry.
//! - `half-…` is a staging directory, which its owner locks.
//!
//! The store does not verify entries. Callers must check that an entry's content matches its name.

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    time::SystemTime,
};

use rustix::fs::{FlockOperation, flock};
use serde::{Serialize, de::DeserializeOwned};

use crate::hash::hash_parts;

/// Cleanup skips files younger than this, because their creator may be about to lock or rename them.
const GRACE_SECONDS: u64 = 60;
const STAGING_PREFIX: &str = "half-";

/// A handle to a store. Creating it does not create any directory.
#[derive(Clone, Debug)]
pub struct ContentStore {
    /// Contains the index and the staging directories.
    root: PathBuf,
    /// Either `root` or a subdirectory of it.
    pub(super) entries_dir: PathBuf,
    /// The age at which an unlocked staging directory counts as abandoned.
    staging_ttl_seconds: u64,
}

/// A locked temporary directory in the store. It is removed on drop.
#[derive(Debug)]
pub struct StagingDir {
    dir: tempfile::TempDir,
    _lock: File,
}

impl StagingDir {
    /// The path of the directory.
    pub fn path(&self) -> &Path {
        self.dir.path()
    }
}

/// An entry that a cleanup may evict. The least recently used one sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct EvictionCandidate {
    last_used: SystemTime,
    path: PathBuf,
    size: u64,
}

impl ContentStore {
    /// Creates a store with its entries directly in `root`. Unlocked staging directories survive for
    /// `staging_ttl_seconds`, because a network file system may not show directory locks to other machines.
    pub fn new(root: PathBuf, staging_ttl_seconds: u64) -> Self {
        Self {
            entries_dir: root.clone(),
            root,
            staging_ttl_seconds,
        }
    }

    /// Creates a store with its entries in `root/content`.
    pub(crate) fn with_content_subdir(root: PathBuf) -> Self {
        Self {
            entries_dir: root.join("content"),
            root,
            staging_ttl_seconds: GRACE_SECONDS,
        }
    }

    /// The root directory of the store.
    pub fn root(&self) -> &Path {
        &self.root
    }

    pub(crate) fn index_dir(&self) -> PathBuf {
        self.root.join("known")
    }

    /// The path of an entry, which may not exist. `hex` must be 64 lowercase hexadecimal digits.
    pub fn entry_path(&self, hex: &str) -> PathBuf {
        self.entries_dir.join(format!("sha256-{hex}"))
    }

    /// Creates a staging directory.
    pub fn staging_dir(&self) -> io::Result<StagingDir> {
        let dir = tempfile::Builder::new()
            .prefix(STAGING_PREFIX)
            .tempdir_in(&self.root)?;
        let lock = File::open(dir.path())?;
        flock(&lock, FlockOperation::LockShared)?;
        Ok(StagingDir { dir, _lock: lock })
    }

    /// Marks an entry as used, and prevents its eviction while the returned marker is open. The entry need not exist
    /// yet.
    pub fn lock(&self, entry: &Path) -> io::Result<File> {
        let path = marker_path(entry);
        loop {
            let file = open_marker(&path)?;
            flock(&file, FlockOperation::LockShared)?;
            // Retry if a concurrent eviction removed the marker before it was locked.
            if is_same_file(&file, &path) {
                file.set_modified(SystemTime::now())?;
                return Ok(file);
            }
        }
    }

    /// Atomically stores a value in the index.
    pub fn write_index(&self, key: &[&str], value: &impl Serialize) -> io::Result<()> {
        let dir = self.index_dir();
        fs::create_dir_all(&dir)?;
        let mut file = tempfile::NamedTempFile::new_in(&dir)?;
        serde_json::to_writer(&mut file, value)?;
        file.persist(dir.join(hash_parts(key)))?;
        Ok(())
    }

    /// Looks up a key in the index. An unreadable value counts as missing.
    pub fn read_index<T: DeserializeOwned>(&self, key: &[&str]) -> Option<T> {
        let bytes = fs::read(self.index_dir().join(hash_parts(key))).ok()?;
        serde_json::from_slice(&bytes).ok()
    }

    /// Evicts the least recently used entries until the store fits in `max_bytes`. Also removes abandoned staging
    /// directories and stale index files. `entry_path` returns the entry that an index value refers to.
    pub fn clean<T: DeserializeOwned>(
        &self,
        max_bytes: u64,
        entry_path: impl Fn(T) -> Option<PathBuf>,
    ) -> io::Result<()> {
        self.remove_abandoned()?;
        self.remove_unused(max_bytes)?;
        self.prune_index(entry_path)
    }

    /// Removes the staging directories that are unlocked and have expired. Returns the unlocked staging directories
    /// that remain, because another machine may still be using them.
    fn remove_abandoned(&self) -> io::Result<Vec<PathBuf>> {
        let mut retained = Vec::new();
        for entry in fs::read_dir(&self.root)? {
            let entry = entry?;
            if !entry.file_name().to_string_lossy().starts_with(STAGING_PREFIX) {
                continue;
            }
            let Ok(lock) = File::open(entry.path()) else {
                continue;
            };
            if flock(&lock, FlockOperation::NonBlockingLockExclusive).is_err() {
                continue;
            }

            let has_expired = is_older_than(&entry, self.staging_ttl_seconds);
            let was_removed = has_expired && fs::remove_dir_all(entry.path()).is_ok();
            if !was_removed {
                retained.push(entry.path());
            }
        }
        Ok(retained)
    }

    /// Evicts unused entries until the store has space for another `bytes` within `max_bytes`, or until no unused entry
    /// is left. Returns the size of the remaining entries and unlocked staging directories.
    pub fn evict_for(&self, bytes: u64, max_bytes: u64) -> io::Result<u64> {
        fs::create_dir_all(&self.root)?;
        let retained = self.remove_abandoned()?;
        // A directory may be removed concurrently.
        let sizes = retained.iter().map(|dir| disk_usage(dir).unwrap_or(0));
        let staged = sizes.fold(0, u64::saturating_add);

        let limit = max_bytes.saturating_sub(bytes.saturating_add(staged));
        Ok(self.remove_unused(limit)?.saturating_add(staged))
    }

    /// The entries of the store, least recently used first.
    fn eviction_candidates(&self) -> io::Result<Vec<EvictionCandidate>> {
        let mut candidates = Vec::new();
        for entry in fs::read_dir(&self.entries_dir)? {
            let entry = entry?;
            let path = entry.path();
            if !entry.file_name().to_string_lossy().starts_with("sha256-") || !path.is_dir() {
                continue;
            }

            let marker = marker_path(&path);
            let last_used = fs::metadata(&marker).and_then(|metadata| metadata.modified());
            let marker_text = read_marker(&path);
            let size = marker_text
                .split_whitespace()
                .next()
                .and_then(|size| size.parse().ok());
            let size: u64 = size.unwrap_or_else(|| disk_usage(&path).unwrap_or(0));
            candidates.push(EvictionCandidate {
                last_used: last_used.unwrap_or(SystemTime::UNIX_EPOCH),
                path,
                size,
            });
        }
        candidates.sort();
        Ok(candidates)
    }

    /// Evicts unused entries until the store fits in `max_bytes`. Returns the size of the remaining entries.
    fn remove_unused(&self, max_bytes: u64) -> io::Result<u64> {
        let candidates = self.eviction_candidates()?;
        let sizes = candidates.iter().map(|candidate| candidate.size);
        let mut total = sizes.fold(0u64, u64::saturating_add);

        for EvictionCandidate { path, size, .. } in candidates {
            if total <= max_bytes {
                break;
            }
            match self.remove(&path) {
                Ok(true) => total = total.saturating_sub(size),
                Ok(false) => {}
                // Another process may have removed it. The next cleanup computes the total again.
                Err(error) => {
                    tracing::warn!(%error, entry = %path.display(), "failed to remove a cache entry");
                }
            }
        }
        Ok(total)
    }

    /// Removes an entry unless it is in use, and returns whether it did.
    fn remove(&self, entry: &Path) -> io::Result<bool> {
        let marker = marker_path(entry);
        let lock = open_marker(&marker)?;
        if flock(&lock, FlockOperation::NonBlockingLockExclusive).is_err() || !is_same_file(&lock, &marker) {
            return Ok(false);
        }

        // Rename first, so that no reader sees a partly deleted entry.
        let trash = self.staging_dir()?;
        fs::rename(entry, trash.path().join("unused"))?;
        fs::remove_file(&marker)?;
        Ok(true)
    }

    /// Removes the index files whose entries no longer exist.
    fn prune_index<T: DeserializeOwned>(&self, entry_path: impl Fn(T) -> Option<PathBuf>) -> io::Result<()> {
        let Ok(entries) = fs::read_dir(self.index_dir()) else {
            return Ok(());
        };
        for entry in entries {
            let entry = entry?;
            let value = fs::read(entry.path()).unwrap_or_default();
            let target = serde_json::from_slice(&value).ok().and_then(&entry_path);
            let has_entry = target.is_some_and(|target| target.is_dir());
            if !has_entry && is_older_than(&entry, GRACE_SECONDS) {
                let _ = fs::remove_file(entry.path());
            }
        }
        Ok(())
    }
}

/// Returns the text of an entry's marker, or an empty string if there is none.
pub fn read_marker(entry: &Path) -> String {
    fs::read_to_string(marker_path(entry)).unwrap_or_default()
}

/// Estimates the disk space that a directory uses, in bytes.
pub fn disk_usage(dir: &Path) -> io::Result<u64> {
    let mut size = 0;
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        // Even a small file occupies one block.
        size += if metadata.is_dir() {
            disk_usage(&entry.path())?
        } else {
            metadata.len().max(4096)
        };
    }
    Ok(size)
}

fn marker_path(entry: &Path) -> PathBuf {
    entry.with_extension("use")
}

/// Opens or creates a marker. It is also opened for reading, which network file systems require for a shared lock.
fn open_marker(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    options
        .create(true)
        .truncate(false)
        .read(true)
        .write(true)
        .open(path)
}

/// Whether `path` still refers to the open file.
fn is_same_file(file: &File, path: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    match (file.metadata(), fs::metadata(path)) {
        (Ok(a), Ok(b)) => (a.dev(), a.ino()) == (b.dev(), b.ino()),
        _ => false,
    }
}

fn is_older_than(entry: &fs::DirEntry, seconds: u64) -> bool {
    let modified = entry.metadata().and_then(|metadata| metadata.modified());
    modified.is_ok_and(|time| time.elapsed().is_ok_and(|age| age.as_secs() > seconds))
}
