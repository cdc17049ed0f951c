//! Reads, writes and evicts the files of a schema directory, which other processes may use concurrently.

use std::{
    fs,
    io::{self, Read, Write},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

/// The maximum total size of the schemas in a directory. The schema of a large provider takes about 1 MiB.
const MAX_DIRECTORY_BYTES: u64 = 256 << 20;
/// The most bytes that are read from a file. A larger file is read incompletely, and therefore treated as corrupt.
const MAX_FILE_BYTES: u64 = 256 << 20;
/// The minimum size that a file counts as, because even a small file occupies one block.
const BLOCK_BYTES: u64 = 4096;
/// A temporary file of this age is no longer being written.
const STALE_TEMP_FILE_AGE: Duration = Duration::from_secs(600);
pub(super) const SUFFIX: &str = ".schema";

/// Whether `text` is a hexadecimal SHA-256, and therefore safe in a file name.
pub(super) fn is_digest(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Reads a file, and records the use for eviction.
pub(super) fn read_file(file: &Path) -> Option<Vec<u8>> {
    let opened = fs::File::open(file).ok()?;
    let length = usize::try_from(opened.metadata().ok()?.len().min(MAX_FILE_BYTES)).ok()?;
    // The extra byte lets `read_to_end` detect the end without reallocating.
    let mut bytes = Vec::with_capacity(length.saturating_add(1));
    (&opened).take(MAX_FILE_BYTES).read_to_end(&mut bytes).ok()?;

    // Errors are ignored, so that a read-only cache still works.
    let _ = opened.set_modified(SystemTime::now());
    Some(bytes)
}

/// Evicts old schemas and writes the new one atomically.
pub(super) fn write_file(file: &Path, packed: &[u8]) -> io::Result<()> {
    let directory = file.parent().ok_or(io::ErrorKind::NotFound)?;
    fs::create_dir_all(directory)?;
    let retained = MAX_DIRECTORY_BYTES.saturating_sub(packed.len() as u64);
    evict(directory, SUFFIX, retained)?;

    // The name is random because replicas can have the same process ID.
    let mut temporary = tempfile::Builder::new().prefix(".").tempfile_in(directory)?;
    temporary.write_all(packed)?;
    temporary.as_file().sync_all()?;
    temporary.persist(file)?;
    Ok(())
}

/// A candidate for eviction. The least recently used file sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct StoredFile {
    used: SystemTime,
    bytes: u64,
    path: PathBuf,
}

/// Removes stale temporary files, and then the least recently used files with `suffix` until they fit in `max_bytes`.
pub(super) fn evict(directory: &Path, suffix: &str, max_bytes: u64) -> io::Result<()> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let Ok(metadata) = entry.metadata() else { continue };
        let used = metadata.modified().unwrap_or(SystemTime::UNIX_EPOCH);
        let name = entry.file_name();
        let name = name.to_string_lossy();
        if name.starts_with('.') {
            if used.elapsed().is_ok_and(|age| age > STALE_TEMP_FILE_AGE) {
                let _ = fs::remove_file(entry.path());
            }
        } else if name.ends_with(suffix) {
            files.push(StoredFile {
                used,
                bytes: metadata.len().max(BLOCK_BYTES),
                path: entry.path(),
            });
        }
    }

    let mut total: u64 = files.iter().map(|file| file.bytes).sum();
    files.sort();
    for file in files {
        if total <= max_bytes {
            break;
        }
        fs::remove_file(file.path)?;
        total -= file.bytes;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evicts_the_least_recently_used_schema() {
        let root = tempfile::tempdir().unwrap();
        let put = |name: &str, length: u64, age: u64| {
            let file = fs::File::create(root.path().join(name)).unwrap();
            file.set_len(length).unwrap();
            let then = SystemTime::now() - Duration::from_secs(age);
            file.set_modified(then).unwrap();
        };
        put("old.schema", MAX_DIRECTORY_BYTES / 2, 90);
        put("used.schema", MAX_DIRECTORY_BYTES / 2, 10);
        put(".1-1", 1, 2 * STALE_TEMP_FILE_AGE.as_secs());
        put(".2-1", 1, 1);
        put("other", MAX_DIRECTORY_BYTES, 900);
        evict(root.path(), SUFFIX, MAX_DIRECTORY_BYTES - 1).unwrap();
        let mut remaining: Vec<_> = fs::read_dir(root.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        remaining.sort();
        assert_eq!(remaining, [".2-1", "other", "used.schema"]);
    }
}
