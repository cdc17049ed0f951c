//! Caches the digests of package files, in memory and optionally on disk.
//!
//! A package's files are hashed to verify it whenever it is installed, even from the cache. A provider can exceed a
//! gigabyte, so reading it again for every run would be slow.
//!
//! A digest is reused only if the file's *fingerprint* is unchanged: its device, inode, size, mtime and ctime. A process
//! cannot set the ctime, so it cannot hide a modification. Threads that need the same digest wait for the first to compute
//! it. On disk, each digest is a small file, which is called a *record*.

use std::{
    collections::HashMap,
    fs::{self, File},
    io,
    os::unix::{
        ffi::OsStrExt,
        fs::{MetadataExt, OpenOptionsExt},
    },
    path::{Path, PathBuf},
    sync::Arc,
};

use parking_lot::Mutex;
use sha2::{Digest, Sha256};

use crate::hash;

const MAX_RECORD_BYTES: u64 = 4096;

/// The smallest file whose digest is stored on disk. Hashing a smaller file is faster than storing its digest.
const MIN_PERSISTED_FILE_BYTES: u64 = if cfg!(test) { 1 } else { 1 << 20 };

/// A cache of file digests.
#[derive(Default)]
pub struct Digests {
    entries: Mutex<HashMap<PathBuf, Arc<Entry>>>,
    /// The directory that stores the SHA-256 of large files.
    dir: Option<PathBuf>,
}

/// The digests of one path.
#[derive(Default)]
struct Entry {
    sha256: Slot,
    blake3: Slot,
}

/// A digest, which is locked while it is computed.
#[derive(Default)]
struct Slot(Mutex<Option<CachedDigest>>);

impl Slot {
    /// Returns the digest of `file`. If the slot is empty or the file has changed, `load` provides it.
    fn get_or_load(
        &self,
        file: &File,
        load: impl FnOnce() -> io::Result<CachedDigest>,
    ) -> io::Result<String> {
        let mut slot = self.0.lock();
        match &*slot {
            Some(cached) if cached.fingerprint == fingerprint(&file.metadata()?) => Ok(cached.digest.clone()),
            _ => Ok(slot.insert(load()?).digest.clone()),
        }
    }
}

/// The digest of a file, with the metadata that the file had before it was read.
#[derive(Clone, Debug)]
pub(crate) struct CachedDigest {
    fingerprint: String,
    pub(crate) digest: String,
    /// Whether the digest must not outlive this process.
    is_volatile: bool,
}

impl CachedDigest {
    /// Computes the SHA-256 of the whole file.
    pub(crate) fn compute(path: &Path) -> io::Result<Self> {
        Self::compute_with(&File::open(path)?, hash::file_sha256)
    }

    fn compute_with(file: &File, hash: fn(&File) -> io::Result<String>) -> io::Result<Self> {
        Ok(Self {
            fingerprint: fingerprint(&file.metadata()?),
            digest: hash(file)?,
            is_volatile: false,
        })
    }

    /// Accepts `digest` as that of `file` without reading it. The caller must verify the content in another way.
    ///
    /// Such a digest is never stored on disk. The file may not be synced, so its content could be lost in a crash.
    pub(crate) fn assume(file: &File, digest: String) -> io::Result<Self> {
        Ok(Self {
            fingerprint: fingerprint(&file.metadata()?),
            digest,
            is_volatile: true,
        })
    }
}

impl Digests {
    /// Also stores digests in `dir`. It is created on first use, and other processes may share it.
    pub fn persistent(dir: PathBuf) -> Self {
        Self {
            dir: Some(dir),
            ..Self::default()
        }
    }

    /// Returns the hexadecimal SHA-256 of a file. On a cache miss, this blocks while it reads the whole file.
    pub fn sha256(&self, path: &Path) -> io::Result<String> {
        self.sha256_of(&File::open(path)?, path)
    }

    /// Returns the SHA-256 of the file that was opened at `path`, even if another file has replaced it since.
    pub(crate) fn sha256_of(&self, file: &File, path: &Path) -> io::Result<String> {
        // All symbolic links to a file share one entry.
        let path = path.canonicalize()?;
        self.entry(&path).sha256.get_or_load(file, || {
            let fingerprint = fingerprint(&file.metadata()?);
            let record = self.record_path(&path);
            if let Some(digest) = record.and_then(|record| read_record(&record, &path, &fingerprint)) {
                return Ok(CachedDigest {
                    fingerprint,
                    digest,
                    is_volatile: false,
                });
            }

            let cached = CachedDigest::compute_with(file, hash::file_sha256)?;
            self.persist(&path, &cached);
            Ok(cached)
        })
    }

    /// Returns the BLAKE3 digest of the file that was opened at `path`.
    pub(crate) fn blake3_of(&self, file: &File, path: &Path) -> io::Result<String> {
        let compute = || CachedDigest::compute_with(file, hash::file_blake3);
        self.entry(&path.canonicalize()?)
            .blake3
            .get_or_load(file, compute)
    }

    /// Accepts both digests of the file that was opened at `path` without reading it, for as long as it is unchanged.
    pub(crate) fn assume(&self, file: &File, path: &Path, sha256: &str, blake3: &str) -> io::Result<()> {
        let entry = self.entry(&path.canonicalize()?);
        for (slot, digest) in [(&entry.sha256, sha256), (&entry.blake3, blake3)] {
            *slot.0.lock() = Some(CachedDigest::assume(file, digest.to_owned())?);
        }
        Ok(())
    }

    /// Returns the SHA-256 and the BLAKE3 digest of the file that was opened at `path`. Fails if the file changes in
    /// the meantime, so both digests describe the same content.
    pub(crate) fn sha256_and_blake3(&self, file: &File, path: &Path) -> io::Result<(String, String)> {
        let before = fingerprint(&file.metadata()?);
        let sha256 = self.sha256_of(file, path)?;
        let blake3 = self.blake3_of(file, path)?;

        if fingerprint(&file.metadata()?) != before {
            return Err(io::Error::other("the file changed while it was read"));
        }
        Ok((sha256, blake3))
    }

    /// Caches the SHA-256 of `path`, unless the file has changed since the digest was computed.
    pub(crate) fn insert(&self, path: &Path, cached: &CachedDigest) {
        let Ok(path) = path.canonicalize() else { return };
        if fs::metadata(&path).is_ok_and(|metadata| fingerprint(&metadata) == cached.fingerprint) {
            let entry = self.entry(&path);
            let mut slot = entry.sha256.0.lock();
            self.persist(&path, cached);
            *slot = Some(cached.clone());
        }
    }

    fn entry(&self, path: &Path) -> Arc<Entry> {
        self.entries.lock().entry(path.to_owned()).or_default().clone()
    }

    fn persist(&self, path: &Path, cached: &CachedDigest) {
        if !cached.is_volatile
            && let Some(record) = self.record_path(path)
            && let Err(error) = write_record(&record, path, &cached.fingerprint, &cached.digest)
        {
            tracing::debug!(%error, note = %record.display(), "failed to cache the digest of a provider binary");
        }
    }

    /// Returns where the digest of `path` is stored, unless the file is small.
    fn record_path(&self, path: &Path) -> Option<PathBuf> {
        let dir = self.dir.as_ref()?;
        (fs::metadata(path).ok()?.len() >= MIN_PERSISTED_FILE_BYTES).then(|| dir.join(record_name(path)))
    }
}

/// The metadata that changes whenever the file is written or replaced.
fn fingerprint(metadata: &fs::Metadata) -> String {
    format!(
        "{}:{} {} {}.{} {}.{}",
        metadata.dev(),
        metadata.ino(),
        metadata.len(),
        metadata.mtime(),
        metadata.mtime_nsec(),
        metadata.ctime(),
        metadata.ctime_nsec()
    )
}

fn record_name(path: &Path) -> String {
    format!(
        "{}.digest",
        hex::encode(Sha256::digest(path.as_os_str().as_bytes()))
    )
}

/// Returns the stored digest if the record is intact and matches the path and fingerprint.
///
/// A record has four lines: the digest, the fingerprint, the path, and a checksum of those three.
fn read_record(record: &Path, path: &Path, fingerprint: &str) -> Option<String> {
    if fs::metadata(record).ok()?.len() > MAX_RECORD_BYTES {
        return None;
    }

    let text = fs::read_to_string(record).ok()?;
    let (text, checksum) = text.trim_end().rsplit_once('\n')?;
    let mut lines = text.splitn(3, '\n');
    let digest = lines.next()?;
    let recorded_fingerprint = lines.next()?;
    let recorded_path = lines.next()?;

    let is_intact = checksum == hex::encode(Sha256::digest(text));
    let is_current = recorded_fingerprint == fingerprint && Path::new(recorded_path) == path;
    (is_intact && is_current).then(|| digest.to_owned())
}

fn write_record(record: &Path, path: &Path, fingerprint: &str, digest: &str) -> io::Result<()> {
    let dir = record.parent().ok_or(io::ErrorKind::NotFound)?;
    fs::create_dir_all(dir)?;

    let text = format!("{digest}\n{fingerprint}\n{}", path.display());
    let checksum = hex::encode(Sha256::digest(&text));

    let temp = record.with_extension(format!("{}.new", std::process::id()));
    let mut options = fs::OpenOptions::new();
    let mut file = options
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&temp)?;
    io::Write::write_all(&mut file, format!("{text}\n{checksum}\n").as_bytes())?;
    fs::rename(temp, record)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_follows_links_and_a_renamed_directory() {
        let root = tempfile::tempdir().unwrap();
        let path = |name: &str| root.path().join(name);
        fs::create_dir(path("draft")).unwrap();
        fs::write(path("draft/binary"), "one").unwrap();
        fs::write(path("other"), "two").unwrap();
        // A wrong digest shows that the file is not read again.
        let cached = CachedDigest {
            digest: "cached".to_owned(),
            ..CachedDigest::compute(&path("draft/binary")).unwrap()
        };
        fs::rename(path("draft"), path("package")).unwrap();
        std::os::unix::fs::symlink(path("package"), path("link")).unwrap();
        let digests = Digests::default();
        digests.insert(&path("package/binary"), &cached);
        assert_eq!(digests.sha256(&path("link/binary")).unwrap(), "cached");
        digests.insert(&path("other"), &cached);
        assert_eq!(
            digests.sha256(&path("other")).unwrap(),
            hex::encode(Sha256::digest("two"))
        );
    }

    #[test]
    fn concurrent_threads_compute_a_digest_once() {
        let (slot, file) = (Slot::default(), tempfile::tempfile().unwrap());
        let (start, loads) = (std::sync::Barrier::new(8), Mutex::new(0));
        let load = || {
            assert!(slot.0.is_locked(), "the other threads wait");
            *loads.lock() += 1;
            CachedDigest::compute_with(&file, hash::file_sha256)
        };
        std::thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| {
                    start.wait();
                    let digest = slot.get_or_load(&file, load).unwrap();
                    assert_eq!(digest, hex::encode(Sha256::digest("")));
                });
            }
        });
        assert_eq!(*loads.lock(), 1);
    }

    #[test]
    fn an_assumed_digest_is_not_stored_or_replaced_by_that_of_a_copy() {
        let root = tempfile::tempdir().unwrap();
        let path = |name: &str| root.path().join(name);
        fs::write(path("binary"), "one").unwrap();
        fs::write(path("copy"), "one").unwrap();
        let digests = Digests::persistent(path("records"));
        let assumed = CachedDigest::assume(&File::open(path("binary")).unwrap(), "assumed".to_owned());
        digests.insert(&path("binary"), &assumed.unwrap());
        digests.insert(&path("binary"), &CachedDigest::compute(&path("copy")).unwrap());
        assert_eq!(digests.sha256(&path("binary")).unwrap(), "assumed");
        assert!(!path("records").exists());
    }

    #[test]
    fn a_digest_is_recomputed_only_if_the_file_or_record_changed() {
        let root = tempfile::tempdir().unwrap();
        let dir = root.path().canonicalize().unwrap();
        let (binary, records) = (dir.join("binary"), dir.join("notes"));
        let sha256 = || Digests::persistent(records.clone()).sha256(&binary).unwrap();
        fs::write(&binary, "one").unwrap();
        let first = sha256();
        assert_eq!(first, hex::encode(Sha256::digest("one")));
        // A forged digest shows that the record is used.
        let record = fs::read_dir(&records).unwrap().next().unwrap().unwrap().path();
        let fingerprint = fingerprint(&fs::metadata(&binary).unwrap());
        write_record(&record, &binary, &fingerprint, "noted").unwrap();
        assert_eq!(sha256(), "noted");
        // A corrupt record is ignored.
        let text = fs::read_to_string(&record).unwrap();
        fs::write(&record, text.replace("noted", "other")).unwrap();
        assert_eq!(sha256(), first);
        // Modifying the file invalidates its record.
        write_record(&record, &binary, &fingerprint, "noted").unwrap();
        fs::write(&binary, "two").unwrap();
        assert_eq!(sha256(), hex::encode(Sha256::digest("two")));
        // It also invalidates the digest in memory.
        let digests = Digests::default();
        let before = digests.sha256(&binary).unwrap();
        fs::write(&binary, "three").unwrap();
        assert_ne!(digests.sha256(&binary).unwrap(), before);
    }
}
