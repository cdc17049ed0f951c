//! Writes the files of a package from an upstream cache, and verifies them in the same pass.
//!
//! The *manifest* lists the name, size and hashes of each file, and is trusted. The *content* is the bytes of those
//! files in the same order, and is not trusted. Each file is verified with BLAKE3. Its SHA-256 is then taken from the
//! manifest instead of being computed.
//!
//! The files are not synced to disk, because only one short-lived process, such as a Job, uses them.

use std::{
    fs::{self, File},
    io::{self, Read, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Component, Path, PathBuf},
};

use super::unpack::UnpackError;
use crate::{
    digests::CachedDigest,
    upstream::{FileManifest, PackageManifest},
};

/// Fits a CPU's second-level cache, so that hashing and writing do not read from memory again.
const BUFFER_BYTES: usize = 256 << 10;

/// Writes the files to an empty directory, and returns their SHA-256. Incomplete or altered content is a read error.
pub(super) fn write_files(
    manifest: &PackageManifest,
    mut content: impl Read,
    target: &Path,
) -> Result<Vec<(PathBuf, CachedDigest)>, UnpackError> {
    let mut digests = Vec::new();
    for (name, expected) in &manifest.files {
        let relative = PathBuf::from(name);
        let is_name = |part| matches!(part, Component::Normal(_));
        if !relative.components().all(is_name) {
            return Err(UnpackError::Entry(name.clone()));
        }
        let digest = write_file(expected, &mut content, &target.join(&relative))?;
        digests.push((relative, digest));
    }
    Ok(digests)
}

fn write_file(
    expected: &FileManifest,
    content: &mut impl Read,
    path: &Path,
) -> Result<CachedDigest, UnpackError> {
    let write_error = |error| UnpackError::Write(path.to_owned(), error);
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(write_error)?;
    }
    let mut file = File::options()
        .write(true)
        .create_new(true)
        .mode(if expected.is_executable { 0o755 } else { 0o644 })
        .open(path)
        .map_err(write_error)?;

    let mut buffer = vec![0; BUFFER_BYTES];
    let mut hasher = blake3::Hasher::new();
    while hasher.count() < expected.size {
        let remaining = usize::try_from(expected.size - hasher.count()).unwrap_or(usize::MAX);
        let chunk = &mut buffer[..remaining.min(BUFFER_BYTES)];
        content.read_exact(chunk).map_err(UnpackError::Read)?;
        hasher.update(chunk);
        file.write_all(chunk).map_err(write_error)?;
    }

    if hasher.finalize().to_string() != expected.blake3 {
        return Err(UnpackError::Read(io::Error::other(
            "a file does not match its digest",
        )));
    }
    CachedDigest::assume(&file, expected.sha256.clone()).map_err(write_error)
}
