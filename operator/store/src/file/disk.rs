//! Durable file operations. A write is atomic: it creates a temporary file, syncs it, and renames it.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
};

use ashlar_diag::{Diag, Diags};

/// Only the owner may read these files, because they can contain secrets.
const MODE: u32 = 0o600;

/// A failed file operation.
#[derive(Debug, thiserror::Error)]
#[error("cannot {action} {}", path.display())]
pub(super) struct DiskError {
    action: &'static str,
    path: PathBuf,
    source: io::Error,
}

impl DiskError {
    pub(super) fn new(action: &'static str, path: &Path, source: io::Error) -> Self {
        Self {
            action,
            path: path.to_owned(),
            source,
        }
    }

    pub(super) fn diags(&self, summary: &'static str) -> Diags {
        Diag::error(summary, format!("Ashlar {self}: {}.", self.source)).into()
    }
}

/// Returns `None` if the file does not exist.
pub(super) fn read(path: &Path) -> Result<Option<Vec<u8>>, DiskError> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(DiskError::new("read", path, error)),
    }
}

/// Replaces `path` durably and preserves its permissions. A crash leaves either the old file or the new one.
/// `before_rename` receives the new file before other processes can see it at `path`.
pub(super) fn write(
    path: &Path,
    bytes: &[u8],
    before_rename: impl FnOnce(&File) -> io::Result<()>,
) -> Result<File, DiskError> {
    let mut new = NewFile::create(path)?;
    new.fill(|file| file.write_all(bytes))?;
    new.commit(before_rename)
}

/// The steps of [`write()`], for contents that are not in memory. Dropping it leaves `path` unchanged.
pub(super) struct NewFile {
    path: PathBuf,
    file: File,
    temporary: TemporaryPath,
}

/// The path of a temporary file, which is removed when this is dropped. After a rename, there is nothing to remove.
struct TemporaryPath(PathBuf);

impl Drop for TemporaryPath {
    fn drop(&mut self) {
        // A failure is harmless, because the next write removes a leftover file.
        let _ = fs::remove_file(&self.0);
    }
}

impl NewFile {
    pub(super) fn create(path: &Path) -> Result<Self, DiskError> {
        let mut temporary = path.as_os_str().to_owned();
        temporary.push(".new");
        let temporary = TemporaryPath(temporary.into());
        let attempt = || -> io::Result<File> {
            // An existing temporary file could be a link, so remove it instead of writing through it.
            match fs::remove_file(&temporary.0) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }

            let file = OpenOptions::new()
                .read(true)
                .write(true)
                .create_new(true)
                .mode(MODE)
                .open(&temporary.0)?;
            if let Ok(old) = fs::metadata(path) {
                file.set_permissions(fs::Permissions::from_mode(old.permissions().mode() & 0o777))?;
            }
            Ok(file)
        };

        let file = attempt().map_err(|error| DiskError::new("write", path, error))?;
        Ok(Self {
            path: path.to_owned(),
            file,
            temporary,
        })
    }

    pub(super) fn fill(&mut self, write: impl FnOnce(&mut File) -> io::Result<()>) -> Result<(), DiskError> {
        write(&mut self.file).map_err(|error| DiskError::new("write", &self.path, error))
    }

    /// Syncs the file and renames it.
    pub(super) fn commit(
        self,
        before_rename: impl FnOnce(&File) -> io::Result<()>,
    ) -> Result<File, DiskError> {
        self.file
            .sync_all()
            .and_then(|()| before_rename(&self.file))
            .and_then(|()| fs::rename(&self.temporary.0, &self.path))
            .map_err(|error| DiskError::new("write", &self.path, error))?;

        sync_parent(&self.path)?;
        Ok(self.file)
    }
}

/// Syncs the directory that contains `path`, which makes a creation, rename or removal durable.
pub(super) fn sync_parent(path: &Path) -> Result<(), DiskError> {
    let directory = path
        .parent()
        .filter(|directory| !directory.as_os_str().is_empty())
        .unwrap_or(Path::new("."));
    File::open(directory)
        .and_then(|directory| directory.sync_all())
        .map_err(|error| DiskError::new("flush", directory, error))
}

/// Removes a file durably, if it exists.
pub(super) fn remove(path: &Path) -> Result<(), DiskError> {
    match fs::remove_file(path) {
        Ok(()) => sync_parent(path),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(DiskError::new("remove", path, error)),
    }
}

/// Opens or creates a file for appending.
pub(super) fn open_log(path: &Path) -> Result<File, DiskError> {
    let file = OpenOptions::new().append(true).create(true).mode(MODE).open(path);
    let file = file.map_err(|error| DiskError::new("open", path, error))?;
    sync_parent(path)?;
    Ok(file)
}
