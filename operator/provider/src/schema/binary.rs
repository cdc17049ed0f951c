//! Identifies a provider binary, by its digest or its file metadata.
//!
//! The schema cache uses the metadata (`BinaryId`) as its key in memory, and the digest as the name of its file on
//! disk.

use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs, io,
    os::unix::{ffi::OsStrExt, fs::MetadataExt},
    path::{Path, PathBuf},
    sync::Arc,
};

use digest_io::IoWrapper;
use sha2::{Digest, Sha256};

/// A provider's executable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binary {
    /// The path of the executable.
    pub path: PathBuf,
    /// `sha256:` followed by the SHA-256 in hex. Without it, the schema is cached only in memory.
    pub digest: Option<String>,
}

impl From<PathBuf> for Binary {
    fn from(path: PathBuf) -> Self {
        Self { path, digest: None }
    }
}

/// Returns the SHA-256 of a file's current contents, in hex. It may block.
pub type FileDigest = Arc<dyn Fn(&Path) -> io::Result<String> + Send + Sync>;

/// A [`FileDigest`] that always reads the file.
pub(crate) fn read_digest(path: &Path) -> io::Result<String> {
    let mut hash = IoWrapper(Sha256::new());
    io::copy(&mut fs::File::open(path)?, &mut hash)?;
    Ok(hex::encode(hash.0.finalize()))
}

/// Identifies a binary by its file metadata, which changes whenever the file is written.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct BinaryId {
    path: PathBuf,
    /// The device and inode numbers.
    file: (u64, u64),
    length: u64,
    /// Both times are in seconds and nanoseconds.
    mtime: (i64, i64),
    ctime: (i64, i64),
    /// A hash of the environment variables that may affect the schema, or empty if there are none.
    pub(super) variables: String,
}

impl BinaryId {
    pub(crate) fn of(path: &Path) -> io::Result<Self> {
        let metadata = fs::metadata(path)?;
        Ok(Self {
            path: path.to_owned(),
            file: (metadata.dev(), metadata.ino()),
            length: metadata.len(),
            mtime: (metadata.mtime(), metadata.mtime_nsec()),
            ctime: (metadata.ctime(), metadata.ctime_nsec()),
            variables: String::new(),
        })
    }

    /// Adds the environment variables that may affect the schema. By convention, their names contain the provider's
    /// `name`.
    pub(crate) fn with_variables(
        mut self,
        name: &str,
        variables: impl Iterator<Item = (OsString, OsString)>,
    ) -> Self {
        let pattern = name.to_uppercase().replace('-', "_");
        let relevant: BTreeMap<OsString, OsString> = variables
            .filter(|(name, _)| name.to_string_lossy().contains(&pattern))
            .collect();
        if relevant.is_empty() {
            return self;
        }

        let mut hash = Sha256::new();
        for part in relevant.iter().flat_map(|(name, value)| [name, value]) {
            hash.update(part.len().to_le_bytes());
            hash.update(part.as_bytes());
        }
        self.variables = hex::encode(hash.finalize());
        self.variables.truncate(16);
        self
    }

    /// Whether both IDs describe the same unmodified file, regardless of their variables.
    pub(super) fn is_same_file(&self, other: &Self) -> bool {
        self.path == other.path
            && self.file == other.file
            && self.length == other.length
            && self.mtime == other.mtime
            && self.ctime == other.ctime
    }
}
