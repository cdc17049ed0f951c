//! The content-addressed cache of downloaded sources, which several processes can share.
//!
//! Each [`ContentStore`] entry is an unpacked tree. The index maps a source and revision to a digest, so that a known
//! revision is not downloaded again.

pub mod content_store;
mod index;

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, Write},
    path::{Path, PathBuf},
    sync::Arc,
};

use parking_lot::Mutex;

use self::{
    content_store::{ContentStore, StagingDir, disk_usage},
    index::IndexEntry,
};
use crate::{
    commit::CommitMetadata,
    error::{FetchError, Result, quoted, storage_error},
    hash::is_sha256_digest,
    limits::Limits,
    tree::{Tree, digest::digest_of_files, substitutions::Substitutions},
};

/// A downloaded, immutable directory of regular files. It cannot be evicted from the cache while this value exists.
#[derive(Clone, Debug)]
pub struct Content {
    /// The directory that contains the files.
    pub folder: PathBuf,
    /// The `sha256:` digest of the files' paths, contents and executable bits.
    pub digest: String,
    /// The source's identifier for this content, such as a commit ID or a manifest digest.
    pub revision: String,
    /// See [`Self::commit()`].
    pub(crate) commit: Option<Arc<CommitMetadata>>,
    /// The symbolic links that unpacking replaced, and the entries that it omitted. The digest does not identify them,
    /// so this is empty if the content was looked up by its digest.
    pub(crate) substitutions: Arc<Substitutions>,
    /// Holds the lock that prevents eviction.
    _in_use: Arc<File>,
}

impl Content {
    /// The commit of a git download. `None` if the content was looked up by its digest, or if an earlier release of
    /// Ashlar cached it.
    pub fn commit(&self) -> Option<&Arc<CommitMetadata>> {
        self.commit.as_ref()
    }

    /// Sets the commit of content that was found by its digest.
    #[must_use]
    pub fn with_commit(self, commit: Option<Arc<CommitMetadata>>) -> Self {
        Self { commit, ..self }
    }
}

/// A handle to the cache. Clones share their record of verified entries.
#[derive(Clone)]
pub(crate) struct Cache {
    store: ContentStore,
    limits: Limits,
    /// Prevents concurrent cleanups in this process.
    cleaning: Arc<Mutex<()>>,
    /// The digests of the entries that this process has written or verified. Each entry is verified once.
    verified: Arc<Mutex<BTreeSet<String>>>,
}

/// The temporary directory of one download. It is removed on drop.
pub(crate) struct Staging {
    /// The subdirectory in which the files are unpacked, and which [`Cache::insert`] moves into the cache.
    pub(crate) tree_dir: PathBuf,
    root: StagingDir,
}

impl Staging {
    /// A directory for temporary files that are not part of the tree.
    pub(crate) fn scratch(&self) -> &Path {
        self.root.path()
    }

    /// Creates an unnamed temporary file on the cache's file system.
    pub(crate) fn temp_file(&self) -> Result<File> {
        tempfile::tempfile_in(self.scratch()).map_err(storage_error)
    }
}

impl Cache {
    pub(crate) fn new(dir: PathBuf, limits: Limits) -> Result<Self> {
        let cache = Self {
            store: ContentStore::with_content_subdir(dir),
            limits,
            cleaning: Arc::default(),
            verified: Arc::default(),
        };
        for dir in [cache.store.entries_dir.clone(), cache.store.index_dir()] {
            fs::create_dir_all(dir).map_err(|error| cache.access_error(&error))?;
        }
        Ok(cache)
    }

    fn access_error(&self, error: &io::Error) -> FetchError {
        let dir = self.store.root().display();
        FetchError::local(&format!("Failed to access the source cache in {dir}"), error)
    }

    pub(crate) fn staging(&self) -> Result<Staging> {
        let attempt = || {
            let root = self.store.staging_dir()?;
            let tree_dir = root.path().join("tree");
            fs::create_dir(&tree_dir)?;
            Ok(Staging { tree_dir, root })
        };
        attempt().map_err(|error: io::Error| self.access_error(&error))
    }

    /// Moves a finished tree into the cache. The rename is atomic, so an entry is either complete or absent.
    pub(crate) fn insert(&self, staging: &Staging, tree: Tree, revision: &str) -> Result<Content> {
        let digest = tree.digest;
        let target = self.entry_path(&digest)?;
        let in_use = self
            .move_into_place(staging, &target, &digest)
            .map_err(|error| self.access_error(&error))?;
        self.verified.lock().insert(digest.clone());
        self.clean();

        Ok(Content {
            folder: target,
            digest,
            revision: revision.to_owned(),
            commit: None,
            substitutions: Arc::new(tree.substitutions),
            _in_use: Arc::new(in_use),
        })
    }

    /// Renames the staged tree to `target`, unless an intact entry is already there. Returns the entry's marker file, whose
    /// lock prevents eviction.
    fn move_into_place(&self, staging: &Staging, target: &Path, digest: &str) -> io::Result<File> {
        let mut marker = self.store.lock(target)?;
        if target.is_dir() && digest_of_files(target).is_ok_and(|actual| actual == digest) {
            return Ok(marker);
        }

        let size = disk_usage(&staging.tree_dir)?;
        if target.is_dir() {
            // The existing entry is corrupt. Moving it does not affect files that are already open.
            let trash = staging.scratch().join("damaged");
            fs::rename(target, trash)?;
        }
        match fs::rename(&staging.tree_dir, target) {
            // A concurrent download inserted the same content first.
            Err(_) if target.is_dir() => {}
            renamed => renamed?,
        }

        // Eviction reads the entry's size from the marker.
        marker.set_len(0)?;
        marker.write_all(size.to_string().as_bytes())?;
        Ok(marker)
    }

    /// Looks up content by digest. A corrupt entry counts as missing.
    pub(crate) fn find(&self, digest: &str, revision: &str) -> Result<Option<Content>> {
        let dir = self.entry_path(digest)?;
        if !dir.is_dir() {
            return Ok(None);
        }
        self.lock_and_verify(dir, digest, revision)
    }

    fn lock_and_verify(&self, dir: PathBuf, digest: &str, revision: &str) -> Result<Option<Content>> {
        let in_use = self.store.lock(&dir).map_err(|error| self.access_error(&error))?;
        // A cleanup may have evicted the entry before it was locked.
        if !dir.is_dir() {
            return Ok(None);
        }

        let is_verified = self.verified.lock().contains(digest);
        if !is_verified && !digest_of_files(&dir).is_ok_and(|actual| actual == digest) {
            return Ok(None);
        }

        self.verified.lock().insert(digest.to_owned());
        Ok(Some(Content {
            folder: dir,
            digest: digest.to_owned(),
            revision: revision.to_owned(),
            commit: None,
            substitutions: Arc::default(),
            _in_use: Arc::new(in_use),
        }))
    }

    fn entry_path(&self, digest: &str) -> Result<PathBuf> {
        let hex = digest_hex(digest).ok_or_else(|| {
            FetchError::invalid(format!(
                "Invalid digest {}. Expected \"sha256:\" followed by 64 hexadecimal digits.",
                quoted(digest)
            ))
        })?;
        Ok(self.store.entry_path(hex))
    }

    /// Evicts the least recently used entries down to the size limit, and removes abandoned staging directories.
    fn clean(&self) {
        let Some(_guard) = self.cleaning.try_lock() else {
            return;
        };
        let entry_path = |entry: IndexEntry| digest_hex(&entry.digest).map(|hex| self.store.entry_path(hex));
        if let Err(error) = self.store.clean(self.limits.cache_bytes, entry_path) {
            tracing::warn!(%error, folder = %self.store.root().display(), "failed to clean up the source cache");
        }
    }
}

/// The hexadecimal part of a valid digest. The validation makes it safe to use as a file name.
fn digest_hex(digest: &str) -> Option<&str> {
    let is_valid = is_sha256_digest(digest) && digest == digest.to_ascii_lowercase();
    digest.strip_prefix("sha256:").filter(|_| is_valid)
}

#[cfg(test)]
mod tests;
