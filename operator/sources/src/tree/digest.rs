//! The digest of a directory tree.
//!
//! A *pin* records the resolved version of a module source with this digest. Pins are stored, so the digest's format
//! must not change.

use std::{collections::BTreeMap, fs, io, os::unix::fs::PermissionsExt, path::Path};

use digest_io::IoWrapper;
use sha2::{Digest, Sha256};

use super::join_path;

/// The properties of a file that the digest covers, apart from its path.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct FileEntry {
    pub(crate) digest: String,
    pub(crate) executable: bool,
}

/// Hashes one line per file: its SHA-256, its executable bit and its path.
pub(super) fn tree_digest(files: &BTreeMap<String, FileEntry>) -> String {
    let mut hash = Sha256::new();
    for (path, FileEntry { digest, executable }) in files {
        let mode = if *executable { 'x' } else { '-' };
        hash.update(format!("{digest} {mode} {path}\n"));
    }
    format!("sha256:{}", hex::encode(hash.finalize()))
}

/// Computes the digest of a directory as a [`Pin`](crate::Pin) records it. Links and special files are errors.
pub fn digest_of_files(dir: &Path) -> io::Result<String> {
    Ok(tree_digest(&list_files(dir)?))
}

/// Hashes each file below `dir`, and returns the files by relative path.
pub(crate) fn list_files(dir: &Path) -> io::Result<BTreeMap<String, FileEntry>> {
    let mut files = BTreeMap::new();
    collect_files(dir, "", &mut files)?;
    Ok(files)
}

fn collect_files(dir: &Path, prefix: &str, files: &mut BTreeMap<String, FileEntry>) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let name = entry.file_name().into_string();
        let name = name.map_err(|_| io::Error::other("a file name is not UTF-8"))?;
        let path = join_path(prefix, &name);
        let kind = entry.file_type()?;
        if kind.is_dir() {
            collect_files(&entry.path(), &path, files)?;
        } else if kind.is_file() {
            let mut hash = IoWrapper(Sha256::new());
            io::copy(&mut fs::File::open(entry.path())?, &mut hash)?;
            let digest = hex::encode(hash.0.finalize());
            let executable = entry.metadata()?.permissions().mode() & 0o100 != 0;
            files.insert(path, FileEntry { digest, executable });
        } else {
            return Err(io::Error::other("an entry is not a regular file or directory"));
        }
    }
    Ok(())
}
