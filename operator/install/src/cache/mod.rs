//! The cache of unpacked provider packages, which several processes and replicas can share.
//!
//! A package has two hashes, as in Terraform's lock file: `zh:` is the SHA-256 of its archive, and `h1:` is a hash of
//! its unpacked files.
//!
//! Each package is an entry of a [`ContentStore`], named after the SHA-256 of its archive. A package can also arrive as
//! unpacked files from an *upstream cache*, which is the cache of another process. Such a package has no archive, so
//! its entry is named after the SHA-256 of its `h1:` hash. Callers must verify the entries that they use.
//!
//! Each entry has a *marker*: a file that records the package's size and `h1:` hash, and that is locked while the package
//! is in use. The *index* maps a source, provider, version and platform to an archive, so that no download is repeated.
//!
//! Space is reserved before unpacking, and a package that does not fit is rejected. The reservations of other processes
//! are not visible until their packages are committed.
//!
//! `unpack` writes a package from an archive, and `receive` from an upstream cache. `budget` limits concurrent unpacking.

mod budget;
mod receive;
pub(crate) mod unpack;

use std::{
    fs::{self, File},
    io,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_sources::content_store::{ContentStore, StagingDir, read_marker};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use self::{
    budget::{Reservation, UnpackBudget},
    unpack::{ProviderZip, UnpackError, size_on_disk},
};
use crate::{
    digests::{CachedDigest, Digests},
    hash::{self, Hashes},
    upstream::PackageManifest,
};

/// A handle to the provider cache. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct Cache {
    store: ContentStore,
    max_bytes: u64,
    /// Limits concurrent unpacking in this process.
    budget: Arc<UnpackBudget>,
}

/// A package that cannot be evicted while this value exists.
#[derive(Clone, Debug)]
pub(crate) struct CachedPackage {
    pub(crate) dir: PathBuf,
    /// The `h1:` hash at the time of unpacking, if the marker has one.
    pub(crate) h1: Option<String>,
    pub(crate) in_use: InUse,
    /// Empty unless the package was just unpacked.
    file_digests: FileDigests,
}

/// The digests of a package's files, by their paths in the package.
type FileDigests = Vec<(PathBuf, CachedDigest)>;

impl CachedPackage {
    /// Adds the digests that were computed during unpacking to `digests`, so that a later verification does not read
    /// the files again.
    pub(crate) fn share_digests(&self, digests: &Digests) {
        for (file, cached) in &self.file_digests {
            digests.insert(&self.dir.join(file), cached);
        }
    }
}

/// A guard that prevents the eviction of a cached package.
#[derive(Clone, Debug)]
pub struct InUse(#[expect(dead_code, reason = "the file holds a lock until it is dropped")] Arc<File>);

/// The result of an earlier download. This is a stored format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IndexEntry {
    /// The `zh:` hash of the archive.
    pub(crate) archive: String,
    /// The hashes for all platforms, from the registry's checksum file.
    #[serde(rename = "vouched")]
    pub(crate) trusted_hashes: Hashes,
    /// The ID of the key that signed the checksum file.
    pub(crate) key: Option<String>,
}

/// An unpacked package that is not in the cache yet. Dropping it removes its files.
pub(crate) struct StagedPackage {
    staging: StagingDir,
    /// The unpacked files, inside `staging`.
    files: PathBuf,
    /// The path of the cache entry that the files will become.
    target: PathBuf,
    size: u64,
    pub(crate) h1: String,
    file_digests: FileDigests,
    reservation: Reservation,
}

/// The age at which a staging directory counts as abandoned. It is long, because a network file system may not show the
/// directory's lock to other machines.
const STAGING_TTL_SECONDS: u64 = 2 * 3600;

impl Cache {
    /// The default cache size, which fits about twenty of the largest providers.
    pub const DEFAULT_MAX_BYTES: u64 = 16 << 30;

    /// The default for [`Self::with_unpack_limit`]. The largest providers need less than 1 GiB.
    pub const DEFAULT_UNPACK_LIMIT: u64 = 4 << 30;

    /// Creates a cache of at most `max_bytes`. Packages in use are never evicted, so a new package may be rejected. The
    /// directory is created on first use, and other processes may share it.
    pub fn new(dir: PathBuf, max_bytes: u64) -> Self {
        Self {
            store: ContentStore::new(dir, STAGING_TTL_SECONDS),
            max_bytes,
            budget: UnpackBudget::new(Self::DEFAULT_UNPACK_LIMIT.min(max_bytes)),
        }
    }

    /// Limits the total size of the packages being unpacked, and therefore of each one. Call this before cloning the
    /// cache.
    #[must_use]
    pub fn with_unpack_limit(mut self, bytes: u64) -> Self {
        self.budget = UnpackBudget::new(bytes.min(self.max_bytes));
        self
    }

    pub(crate) fn write_error(&self, error: io::Error) -> UnpackError {
        UnpackError::Write(self.store.root().to_owned(), error)
    }

    fn staging_dir(&self) -> io::Result<StagingDir> {
        fs::create_dir_all(self.store.root())?;
        self.store.staging_dir()
    }

    /// Creates an unnamed file for a download, which the kernel removes even after a crash.
    pub(crate) fn temp_file(&self) -> io::Result<File> {
        fs::create_dir_all(self.store.root())?;
        tempfile::tempfile_in(self.store.root())
    }

    /// Looks up a package by the `zh:` hash of its archive.
    pub(crate) fn find(&self, archive: &str) -> io::Result<Option<CachedPackage>> {
        let Some(dir) = self.entry_path(archive).filter(|dir| dir.is_dir()) else {
            return Ok(None);
        };
        let in_use = self.store.lock(&dir)?;
        // The entry may have been evicted before the lock was acquired.
        if !dir.is_dir() {
            return Ok(None);
        }

        // The marker is `SIZE H1`.
        let h1 = read_marker(&dir).split_whitespace().nth(1).map(str::to_owned);
        let in_use = InUse(Arc::new(in_use));
        Ok(Some(CachedPackage {
            dir,
            h1,
            in_use,
            file_digests: Vec::new(),
        }))
    }

    /// Adds a package unless it is cached. The caller must have computed `archive_hash` from `archive`.
    pub(crate) fn insert(&self, archive: &File, archive_hash: &str) -> Result<CachedPackage, UnpackError> {
        match self.find(archive_hash).map_err(|error| self.write_error(error))? {
            Some(cached) => Ok(cached),
            None => self.commit(self.unpack(archive, archive_hash)?),
        }
    }

    /// Unpacks an archive into a staging directory. Blocks until the unpack budget allows it.
    pub(crate) fn unpack(&self, archive: &File, archive_hash: &str) -> Result<StagedPackage, UnpackError> {
        let write_error = |error| self.write_error(error);
        let zip = ProviderZip::open(archive)?;
        self.stage(archive_hash, zip.size(), |files| {
            zip.extract(files)?;

            let root = files.canonicalize().map_err(write_error)?;
            let mut file_digests = Vec::new();
            let digest = |path: &Path| {
                let cached = CachedDigest::compute(path)?;
                let file = path.strip_prefix(&root).map_err(io::Error::other)?;
                file_digests.push((file.to_owned(), cached.clone()));
                Ok(cached.digest)
            };
            let h1 = hash::dir_h1(&root, digest).map_err(write_error)?;
            Ok((h1, file_digests))
        })
    }

    /// Adds the package that a manifest describes, unless it is cached. `content` has its files in order.
    pub(crate) fn receive(
        &self,
        manifest: &PackageManifest,
        content: impl io::Read,
        digests: &Digests,
    ) -> Result<CachedPackage, UnpackError> {
        let write_error = |error| self.write_error(error);
        let h1 = manifest.h1().map_err(write_error)?;
        let name = hash::zh_from_hex(&hex::encode(Sha256::digest(&h1)));

        if let Some(cached) = self.find(&name).map_err(write_error)? {
            let actual_h1 = hash::dir_h1(&cached.dir, |path| digests.sha256(path));
            if actual_h1.is_ok_and(|actual| actual == h1) {
                return Ok(cached);
            }
            self.discard(&cached).map_err(write_error)?;
        }

        let sizes = manifest.files.values().map(|file| size_on_disk(file.size));
        let size = sizes.fold(0, u64::saturating_add);
        let staged = self.stage(&name, size, |files| {
            let file_digests = receive::write_files(manifest, content, files)?;
            Ok((h1, file_digests))
        })?;

        let cached = self.commit(staged)?;
        cached.share_digests(digests);
        Ok(cached)
    }

    /// Reserves `size` bytes, and lets `fill` write the files of an entry and return its `h1:` hash.
    fn stage(
        &self,
        name: &str,
        size: u64,
        fill: impl FnOnce(&Path) -> Result<(String, FileDigests), UnpackError>,
    ) -> Result<StagedPackage, UnpackError> {
        let write_error = |error| self.write_error(error);
        let target = self
            .entry_path(name)
            .ok_or_else(|| write_error(io::Error::other(format!("{name:?} is not a SHA-256 hash"))))?;

        let limit = self.budget.limit();
        if size > limit {
            return Err(UnpackError::Large {
                wanted: size,
                most: limit,
            });
        }

        let reservation = self.budget.reserve(size, |total| self.evict_for(size, total))?;
        let staging = self.staging_dir().map_err(write_error)?;
        let files = staging.path().join("files");
        fs::create_dir(&files).map_err(write_error)?;
        let (h1, file_digests) = fill(&files)?;
        Ok(StagedPackage {
            staging,
            files,
            target,
            size,
            h1,
            file_digests,
            reservation,
        })
    }

    /// Atomically moves a staged package into the cache.
    pub(crate) fn commit(&self, staged: StagedPackage) -> Result<CachedPackage, UnpackError> {
        let target = staged.target;
        let size = staged.size;
        let h1 = staged.h1;

        let attempt = || {
            let marker = self.store.lock(&target)?;
            // Write the marker first, because an entry without one counts as corrupt. Concurrent writers write the same
            // text.
            marker.write_all_at(format!("{size} {h1}").as_bytes(), 0)?;
            marker.sync_all()?;

            match fs::rename(&staged.files, &target) {
                // A concurrent install committed the same package first.
                Err(_) if target.is_dir() => {}
                renamed => renamed?,
            }

            // Remove the staging directory before its reservation is released.
            drop(staged.staging);
            Ok(marker)
        };

        let marker = staged.reservation.release_after(attempt);
        let marker = marker.map_err(|error: io::Error| self.write_error(error))?;

        self.clean();
        Ok(CachedPackage {
            dir: target,
            h1: Some(h1),
            in_use: InUse(Arc::new(marker)),
            file_digests: staged.file_digests,
        })
    }

    /// Evicts packages until `reserved` bytes fit. `reserved` is the total of this process's reservations, including
    /// the `needed` bytes of the package that is being added.
    fn evict_for(&self, needed: u64, reserved: u64) -> Result<(), UnpackError> {
        let retained = self.store.evict_for(reserved, self.max_bytes);
        let retained = retained.map_err(|error| self.write_error(error))?;

        let occupied = retained.saturating_add(reserved.saturating_sub(needed));
        if occupied.saturating_add(needed) > self.max_bytes {
            return Err(UnpackError::Full {
                wanted: needed,
                most: self.max_bytes,
                taken: occupied,
            });
        }
        Ok(())
    }

    /// Removes a corrupt package. Files that are already open remain readable.
    pub(crate) fn discard(&self, cached: &CachedPackage) -> io::Result<()> {
        let staging = self.staging_dir()?;
        match fs::rename(&cached.dir, staging.path().join("damaged")) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            renamed => renamed,
        }
    }

    pub(crate) fn write_index(&self, key: &[&str], entry: &IndexEntry) -> io::Result<()> {
        self.store.write_index(key, entry)
    }

    /// Returns the index entry for `key`. An unreadable or invalid entry counts as missing.
    pub(crate) fn read_index(&self, key: &[&str]) -> Option<IndexEntry> {
        let entry: IndexEntry = self.store.read_index(key)?;
        hash::is_supported(&entry.archive).then_some(entry)
    }

    fn entry_path(&self, archive: &str) -> Option<PathBuf> {
        let hex = archive.strip_prefix("zh:")?;
        hash::is_sha256_hex(hex).then(|| self.store.entry_path(hex))
    }

    /// Evicts the least recently used packages until the cache fits its limit, and removes abandoned staging
    /// directories.
    fn clean(&self) {
        let entry_path = |entry: IndexEntry| self.entry_path(&entry.archive);
        if let Err(error) = self.store.clean(self.max_bytes, entry_path) {
            tracing::warn!(%error, folder = %self.store.root().display(), "failed to clean up the provider cache");
        }
    }
}

#[cfg(test)]
mod tests;
