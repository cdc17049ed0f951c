//! SHA-256 of the files of packages, taken once of a file that was not written since, by this process or by one before it.
//!
//! A file counts as the same as long as the kernel says so: its inode, its length and its times, of which the last one
//! (ctime) nobody sets at will. A digest that cannot be kept is taken again; one that is kept is never trusted for another file.

use std::{
    collections::HashMap,
    fs, io,
    os::unix::fs::{MetadataExt, OpenOptionsExt},
    path::{Path, PathBuf},
    sync::{Mutex, MutexGuard, PoisonError},
};

use sha2::{Digest, Sha256};

use crate::hash;

/// Longest note read; longer ones are none of ours.
const NOTE_LIMIT: u64 = 4096;

/// Smaller files are read again faster than noted.
const WORTH_A_NOTE: u64 = if cfg!(test) { 1 } else { 1 << 20 };

/// Digests known already.
#[derive(Default)]
pub struct Digests {
    known: Mutex<HashMap<PathBuf, CachedDigest>>,
    /// Holds a note for each file whose digest was taken.
    folder: Option<PathBuf>,
}

/// The digest of a file, with the metadata that the file had before it was read.
#[derive(Clone, Debug)]
pub(crate) struct CachedDigest {
    mark: String,
    pub(crate) digest: String,
}

impl CachedDigest {
    /// Reads the whole file.
    pub(crate) fn of(path: &Path) -> io::Result<Self> {
        Ok(Self {
            mark: mark(path)?,
            digest: hash::sum_of(path)?,
        })
    }
}

impl Digests {
    /// Keeps what is known in this folder, too, which others may use at the same time. It is made when it is needed.
    pub fn kept_in(folder: PathBuf) -> Self {
        Self {
            folder: Some(folder),
            ..Self::default()
        }
    }

    /// 64 hex digits. Reads the whole file the first time: call it where blocking is allowed.
    pub fn of(&self, path: &Path) -> io::Result<String> {
        // All symbolic links to a file share one entry.
        let path = path.canonicalize()?;
        let mark = mark(&path)?;
        if let Some(known) = self.known().get(&path).filter(|known| known.mark == mark) {
            return Ok(known.digest.clone());
        }
        if let Some(digest) = self.note_of(&path).and_then(|note| read(&note, &path, &mark)) {
            let known = CachedDigest {
                mark,
                digest: digest.clone(),
            };
            self.known().insert(path, known);
            return Ok(digest);
        }
        let known = CachedDigest::of(&path)?;
        self.insert(&path, &known);
        Ok(known.digest)
    }

    /// Caches a digest for `path`. It is used only while the file there has the recorded metadata.
    pub(crate) fn insert(&self, path: &Path, known: &CachedDigest) {
        let Ok(path) = path.canonicalize() else { return };
        if let Some(note) = self.note_of(&path)
            && let Err(error) = write(&note, &path, &known.mark, &known.digest)
        {
            tracing::debug!(%error, note = %note.display(), "failed to cache the digest of a provider binary");
        }
        self.known().insert(path, known.clone());
    }

    /// Returns where the digest of `path` is stored, unless the file is small.
    fn note_of(&self, path: &Path) -> Option<PathBuf> {
        let folder = self.folder.as_ref()?;
        (fs::metadata(path).ok()?.len() >= WORTH_A_NOTE).then(|| folder.join(name(path)))
    }

    fn known(&self) -> MutexGuard<'_, HashMap<PathBuf, CachedDigest>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn mark(path: &Path) -> io::Result<String> {
    let of = fs::metadata(path)?;
    Ok(format!(
        "{}:{} {} {}.{} {}.{}",
        of.dev(),
        of.ino(),
        of.len(),
        of.mtime(),
        of.mtime_nsec(),
        of.ctime(),
        of.ctime_nsec()
    ))
}

fn name(path: &Path) -> String {
    use std::os::unix::ffi::OsStrExt;
    format!(
        "{}.digest",
        hex::encode(Sha256::digest(path.as_os_str().as_bytes()))
    )
}

/// What was noted of this very file.
fn read(note: &Path, path: &Path, mark: &str) -> Option<String> {
    if fs::metadata(note).ok()?.len() > NOTE_LIMIT {
        return None;
    }
    let text = fs::read_to_string(note).ok()?;
    let (text, check) = text.trim_end().rsplit_once('\n')?;
    let mut lines = text.splitn(3, '\n');
    let (digest, then, whose) = (lines.next()?, lines.next()?, lines.next()?);
    let is_whole = check == hex::encode(Sha256::digest(text));
    (is_whole && then == mark && Path::new(whose) == path).then(|| digest.to_owned())
}

fn write(note: &Path, path: &Path, mark: &str, digest: &str) -> io::Result<()> {
    let folder = note.parent().ok_or(io::ErrorKind::NotFound)?;
    fs::create_dir_all(folder)?;
    let text = format!("{digest}\n{mark}\n{}", path.display());
    let check = hex::encode(Sha256::digest(&text));
    let draft = note.with_extension(format!("{}.new", std::process::id()));
    let mut options = fs::OpenOptions::new();
    let mut file = options
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&draft)?;
    io::Write::write_all(&mut file, format!("{text}\n{check}\n").as_bytes())?;
    fs::rename(draft, note)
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
        let known = CachedDigest {
            digest: "cached".to_owned(),
            ..CachedDigest::of(&path("draft/binary")).unwrap()
        };
        fs::rename(path("draft"), path("package")).unwrap();
        std::os::unix::fs::symlink(path("package"), path("link")).unwrap();
        let digests = Digests::default();
        digests.insert(&path("package/binary"), &known);
        assert_eq!(digests.of(&path("link/binary")).unwrap(), "cached");
        digests.insert(&path("other"), &known);
        assert_eq!(
            digests.of(&path("other")).unwrap(),
            hex::encode(Sha256::digest("two"))
        );
    }

    #[test]
    fn a_digest_is_taken_anew_only_of_another_file() {
        let root = tempfile::tempdir().unwrap();
        let folder = root.path().canonicalize().unwrap();
        let (binary, notes) = (folder.join("binary"), folder.join("notes"));
        let of = || Digests::kept_in(notes.clone()).of(&binary).unwrap();
        fs::write(&binary, "one").unwrap();
        let first = of();
        assert_eq!(first, hex::encode(Sha256::digest("one")));
        // A note that says another digest shows that it is what is read.
        let note = fs::read_dir(&notes).unwrap().next().unwrap().unwrap().path();
        let mark = mark(&binary).unwrap();
        write(&note, &binary, &mark, "noted").unwrap();
        assert_eq!(of(), "noted");
        // A damaged note is none.
        let text = fs::read_to_string(&note).unwrap();
        fs::write(&note, text.replace("noted", "other")).unwrap();
        assert_eq!(of(), first);
        // Nor is one of a file that was written since.
        write(&note, &binary, &mark, "noted").unwrap();
        fs::write(&binary, "two").unwrap();
        assert_eq!(of(), hex::encode(Sha256::digest("two")));
        // In memory, too.
        let digests = Digests::default();
        let before = digests.of(&binary).unwrap();
        fs::write(&binary, "three").unwrap();
        assert_ne!(digests.of(&binary).unwrap(), before);
    }
}
