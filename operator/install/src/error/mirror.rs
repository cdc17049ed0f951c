//! Errors of filesystem mirrors.

use std::{io, path::PathBuf};

use ashlar_addr::{Provider, Version};
use ashlar_diag::Diag;

use super::format::{chain, join, list_dirs, prerelease_hint};
use crate::cache::unpack::UnpackError;

/// A failure to install from a filesystem mirror.
#[derive(Debug, thiserror::Error)]
pub enum MirrorError {
    /// A mirror could not be read.
    #[error("failed to read the mirror directory {}", .0.display())]
    Read(PathBuf, #[source] io::Error),
    /// No mirror has any version of the provider.
    #[error(
        "provider {provider} was not found in the mirrors ({}). Check its source address, or add it with \
         `ashlar providers mirror DIR`. Mirrors are set by --mirror, ASHLAR_PLUGIN_MIRROR or the chart \
         value providerMirrors. To let the operator download it, see the chart values providers.downloads \
         and providers.installation",
        list_dirs(.folders)
    )]
    Absent {
        /// The provider address.
        provider: Provider,
        /// The mirrors that were searched.
        folders: Vec<PathBuf>,
    },
    /// No version in the mirrors matches the constraints.
    #[error(
        "no version of provider {provider} in the mirrors ({}) matches {constraints:?}. Available \
         versions: {}{}",
        list_dirs(.folders), join(.versions),
        prerelease_hint(.versions)
    )]
    NoVersion {
        /// The provider address.
        provider: Provider,
        /// The version constraints.
        constraints: String,
        /// The available versions.
        versions: Vec<Version>,
        /// The mirrors that were searched.
        folders: Vec<PathBuf>,
    },
    /// A packed provider could not be unpacked.
    #[error("failed to unpack the provider package {}", .0.display())]
    Unpack(PathBuf, #[source] UnpackError),
    /// The package has no executable with the expected name.
    #[error("the provider package {} contains no executable whose name starts with {name}", .folder.display())]
    NoBinary {
        /// The package directory.
        folder: PathBuf,
        /// `terraform-provider-TYPE`.
        name: String,
    },
}

impl MirrorError {
    pub(crate) fn diag(&self) -> Diag {
        let summary = match self {
            MirrorError::Read(..) | MirrorError::Absent { .. } | MirrorError::NoVersion { .. } => {
                "Failed to query available provider packages"
            }
            MirrorError::Unpack(..) | MirrorError::NoBinary { .. } => "Failed to install provider",
        };
        Diag::error(summary, format!("{}.", chain(self)))
    }
}

/// A failure to write a filesystem mirror.
#[derive(Debug, thiserror::Error)]
pub enum MirrorWriteError {
    /// The directory cannot be written.
    #[error("failed to write to the directory {}", .0.display())]
    Write(PathBuf, #[source] io::Error),
    /// A package in the mirror cannot be read.
    #[error("failed to read the package {}", .0.display())]
    Read(PathBuf, #[source] io::Error),
}
