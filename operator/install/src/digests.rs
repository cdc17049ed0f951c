//! Caches the SHA-256 of package files, in memory and optionally on disk.
//!
//! A digest is reused only if the file's device, inode, size, mtime and ctime are unchanged. A process cannot set the
//! ctime, so it cannot hide a modification.

use std::{
    collections::HashMap,
    fs, io,
    os::unix::fs::{MetadataExt, OpenOptionsExt},
    path::{Path, PathBuf},
};

use parking_lot::Mutex;
use sha2::{Digest, Sha256};

use crate::hash;

const MAX_RECORD_BYTES: u64 = 4096;

/// Hashing a smaller file is faster than storing its digest.
const MIN_PERSISTED_FILE_BYTES: u64 = if cfg!(test) { 1 } else { 1 << 20 };

/// A cache of file digests.
#[derive(Default)]
pub struct Digests {
    entries: Mutex<HashMap<PathBuf, CachedDigest>>,
    /// The directory that stores the digests of large files.
    dir: Option<PathBuf>,
}

/// The digest of a file, with the metadata that the file had before it was read.
#[derive(Clone, Debug)]
pub(crate) struct CachedDigest {
    fingerprint: String,
    pub(crate) digest: String,
}

impl CachedDigest {
    /// Reads the whole file.
    pub(crate) fn compute(path: &Path) -> io::Result<Self> {
        Ok(Self {
            fingerprint: fingerprint(path)?,
            digest: hash::file_sha256(path)?,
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
        // All symbolic links to a file share one entry.
        let path = path.canonicalize()?;
        let fingerprint = fingerprint(&path)?;
        if let Some(cached) = self
            .entries
            .lock()
            .get(&path)
            .filter(|cached| cached.fingerprint == fingerprint)
        {
            return Ok(cached.digest.clone());
        }
        if let Some(digest) = self
            .record_path(&path)
            .and_then(|record| read_record(&record, &path, &fingerprint))
        {
            let cached = CachedDigest {
                fingerprint,
                digest: digest.clone(),
            };
            self.entries.lock().insert(path, cached);
            return Ok(digest);
        }
        let cached = CachedDigest::compute(&path)?;
        self.insert(&path, &cached);
        Ok(cached.digest)
    }

    /// Caches a digest for `path`. It is used only while the file there has the recorded metadata.
    pub(crate) fn insert(&self, path: &Path, cached: &CachedDigest) {
        let Ok(path) = path.canonicalize() else { return };
        if let Some(record) = self.record_path(&path)
            && let Err(error) = write_record(&record, &path, &cached.fingerprint, &cached.digest)
        {
            tracing::debug!(%error, note = %record.display(), "failed to cache the digest of a provider binary");
        }
        self.entries.lock().insert(path, cached.clone());
    }

    /// Returns where the digest of `path` is stored, unless the file is small.
    fn record_path(&self, path: &Path) -> Option<PathBuf> {
        let dir = self.dir.as_ref()?;
        (fs::metadata(path).ok()?.len() >= MIN_PERSISTED_FILE_BYTES).then(|| dir.join(record_name(path)))
    }
}

fn fingerprint(path: &Path) -> io::Result<String> {
    let metadata = fs::metadata(path)?;
    Ok(format!(
        "{}:{} {} {}.{} {}.{}",
        metadata.dev(),
        metadata.ino(),
        metadata.len(),
        metadata.mtime(),
        metadata.mtime_nsec(),
        metadata.ctime(),
        metadata.ctime_nsec()
    ))
}

fn record_name(path: &Path) -> String {
    use std::os::unix::ffi::OsStrExt;
    format!(
        "{}.digest",
        hex::encode(Sha256::digest(path.as_os_str().as_bytes()))
    )
}

/// Returns the stored digest if the record is intact and matches the path and fingerprint.
fn read_record(record: &Path, path: &Path, fingerprint: &str) -> Option<String> {
    if fs::metadata(record).ok()?.len() > MAX_RECORD_BYTES {
        return None;
    }
    let text = fs::read_to_string(record).ok()?;
    let (text, checksum) = text.trim_end().rsplit_once('\n')?;
    let mut lines = text.splitn(3, '\n');
    let (digest, recorded_fingerprint, recorded_path) = (lines.next()?, lines.next()?, lines.next()?);
    let is_intact = checksum == hex::encode(Sha256::digest(text));
    (is_intact && recorded_fingerprint == fingerprint && Path::new(recorded_path) == path)
        .then(|| digest.to_owned())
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
        let fingerprint = fingerprint(&binary).unwrap();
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
