//! Whether a run is trusted with the machine's files.

use std::path::{Path, PathBuf};

pub(crate) enum RunMode {
    /// A CLI run in the user's own directory. As in Terraform, it can read any file, expands `~`, and updates the
    /// dependency lock file when it plans.
    Local,
    /// A run or preview of a Workspace, in a copy of its source. It has no home directory, never writes the dependency
    /// lock file, and preserves the sensitivity of remote state outputs.
    Confined {
        /// The top of the source. Nothing outside it can be read.
        root: PathBuf,
        /// The parts of the source that were copied, in the format of [`RunFiles::held`](super::RunFiles::held).
        view: Vec<PathBuf>,
    },
}

impl RunMode {
    /// Converts the `confines` and `held` fields of a request.
    pub(crate) fn new(root: Option<PathBuf>, view: Vec<PathBuf>) -> Self {
        root.map_or(Self::Local, |root| Self::Confined { root, view })
    }

    pub(crate) fn source_root(&self) -> Option<&Path> {
        match self {
            Self::Local => None,
            Self::Confined { root, .. } => Some(root),
        }
    }
}
