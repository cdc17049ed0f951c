//! Records the entries of a package that cannot be unpacked, such as a symbolic link that points outside it.
//!
//! Such an entry must not fail a configuration in another directory. It must not vanish either: without a linked `.tf`
//! file, a plan would destroy that file's resources. The directory therefore receives a marker file with the error.

use std::{
    fs::{self, File},
    io::{self, Read},
    path::Path,
};

use crate::fault::Fault;

/// The name of the marker file.
pub(crate) const MARKER: &str = ".ashlar-omitted";
const MAX_MESSAGE_BYTES: u64 = 4096;

/// Fails if an entry in or below `directory` could not be unpacked. Call this for each module directory of a download.
pub fn check_unpacked(directory: &Path) -> Result<(), Fault> {
    if !directory.is_dir() {
        return Ok(());
    }
    match first_error(directory) {
        Ok(None) => Ok(()),
        Ok(Some(message)) => Err(Fault::refused(message)),
        Err(error) => Err(Fault::local("Failed to read the unpacked package", &error)),
    }
}

fn first_error(directory: &Path) -> io::Result<Option<String>> {
    let mut entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let kind = entry.file_type()?;
        if kind.is_file() && entry.file_name() == MARKER {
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
