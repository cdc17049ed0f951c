//! Records the entries of a package that cannot be unpacked, such as a symbolic link that points outside it.
//!
//! Such an entry must not fail a configuration in another directory. It must not vanish either: without a linked `.tf`
//! file, a plan would destroy that file's resources. The entry's directory therefore receives a *marker* file with the
//! error message. Only a configuration that has a module at or above that directory then fails.

use std::{
    fs::{self, File},
    io::{self, Read},
    path::Path,
};

use crate::error::{FetchError, Result};

/// The name of the marker file.
pub(crate) const OMITTED_MARKER: &str = ".ashlar-omitted";
/// The directory, next to the marker, that records the name of each omitted entry as an empty subdirectory. A package's
/// digest covers only files, so these subdirectories do not change a digest that was pinned earlier.
pub(crate) const OMITTED_NAMES_DIR: &str = ".ashlar-omitted-names";
const MAX_MESSAGE_BYTES: u64 = 4096;

/// Fails if an entry in or below `directory` could not be unpacked. Call this for each module directory of a download.
pub fn check_unpacked(directory: &Path) -> Result<()> {
    if !directory.is_dir() {
        return Ok(());
    }
    match first_error(directory) {
        Ok(None) => Ok(()),
        Ok(Some(message)) => Err(FetchError::refused(message)),
        Err(error) => Err(FetchError::local("Failed to read the unpacked package", &error)),
    }
}

/// The relative paths of the entries that could not be unpacked. If their names are unknown, their directory is listed.
pub fn omitted_entries(package: &Path) -> io::Result<Vec<String>> {
    let mut omitted = Vec::new();
    let mut prefixes = vec![String::new()];
    while let Some(prefix) = prefixes.pop() {
        let directory = package.join(&prefix);
        for entry in fs::read_dir(&directory)? {
            let entry = entry?;
            let name = entry.file_name();
            if entry.file_type()?.is_dir() {
                prefixes.extend(name.to_str().map(|name| format!("{prefix}{name}/")));
            } else if name == OMITTED_MARKER {
                omitted.extend(omitted_in(&directory, &prefix)?);
            }
        }
    }
    omitted.sort();
    Ok(omitted)
}

/// The omitted entries of a directory that has a marker. `prefix` is its relative path, with a trailing slash.
fn omitted_in(directory: &Path, prefix: &str) -> io::Result<Vec<String>> {
    let mut paths = Vec::new();
    if let Ok(names) = fs::read_dir(directory.join(OMITTED_NAMES_DIR)) {
        for name in names {
            paths.push(format!("{prefix}{}", name?.file_name().to_string_lossy()));
        }
    }
    if paths.is_empty() {
        paths.push(prefix.strip_suffix('/').unwrap_or(".").to_owned());
    }
    Ok(paths)
}

/// The message of the first marker in or below `directory`, in the order of names.
fn first_error(directory: &Path) -> io::Result<Option<String>> {
    let mut entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let kind = entry.file_type()?;
        if kind.is_file() && entry.file_name() == OMITTED_MARKER {
            let mut message = Vec::new();
            File::open(entry.path())?
                .take(MAX_MESSAGE_BYTES)
                .read_to_end(&mut message)?;
            return Ok(Some(String::from_utf8_lossy(&message).into_owned()));
        }
        if kind.is_dir()
            && let Some(message) = first_error(&entry.path())?
        {
            return Ok(Some(message));
        }
    }
    Ok(None)
}
