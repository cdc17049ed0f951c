//! Reproduces the environment in which the cases were recorded.
//!
//! The case directory is the working directory, and the home directory is fixed. As during a plan, the time and random
//! values are unknown, except in console cases.

use std::{fs, path::PathBuf};

use ashlar_funcs::{FileError, FileKind, FunctionContext};

#[derive(Clone)]
pub(crate) struct Files {
    /// The absolute path of the case directory.
    pub(crate) root: PathBuf,
    /// Whether the time and random values are available, as in `terraform console`.
    pub(crate) live: bool,
}

impl Files {
    fn resolve(&self, path: &str) -> PathBuf {
        self.root.join(path)
    }
}

fn file_error(error: &std::io::Error) -> FileError {
    if error.kind() == std::io::ErrorKind::NotFound {
        FileError::Absent
    } else {
        FileError::Failed(error.kind().to_string())
    }
}

fn kind(kind: fs::FileType) -> FileKind {
    if kind.is_file() {
        FileKind::Regular
    } else if kind.is_dir() {
        FileKind::Directory
    } else {
        FileKind::Other
    }
}

impl FunctionContext for Files {
    fn read_file(&self, path: &str) -> Result<Vec<u8>, FileError> {
        fs::read(self.resolve(path)).map_err(|error| file_error(&error))
    }

    fn file_kind(&self, path: &str) -> Result<FileKind, FileError> {
        fs::metadata(self.resolve(path))
            .map(|meta| kind(meta.file_type()))
            .map_err(|error| file_error(&error))
    }

    fn list_dir(&self, path: &str) -> Result<Vec<(String, FileKind)>, FileError> {
        let mut names = Vec::new();
        for entry in fs::read_dir(self.resolve(path)).map_err(|error| file_error(&error))? {
            let entry = entry.map_err(|error| file_error(&error))?;
            if let Ok(meta) = fs::metadata(entry.path()) {
                names.push((
                    entry.file_name().to_string_lossy().into_owned(),
                    kind(meta.file_type()),
                ));
            }
        }
        Ok(names)
    }

    fn cwd(&self) -> Result<String, FileError> {
        Ok(self.root.to_string_lossy().into_owned())
    }

    fn home(&self) -> Result<String, FileError> {
        Ok(["", "home", "tester"].join("/"))
    }

    fn timestamp(&self) -> Option<String> {
        self.live.then(|| "2026-01-02T03:04:05Z".to_owned())
    }

    fn plan_timestamp(&self) -> Option<String> {
        Some("2026-01-02T03:04:05Z".to_owned())
    }

    fn random(&self) -> Option<[u8; 16]> {
        self.live.then_some([7; 16])
    }
}
