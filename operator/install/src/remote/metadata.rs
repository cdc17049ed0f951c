//! The metadata from a remote source: available versions, and the location and expected hashes of a package.
//!
//! A `zh:` hash covers the zip archive of a package, and an `h1:` hash covers its unpacked files.

use std::collections::BTreeMap;

use ashlar_addr::Version;
use ashlar_sources::{Client, Endpoint, FetchError};

use crate::hash::{self, Hashes};

#[derive(Clone, Debug, Default)]
pub(crate) struct VersionList {
    /// The plugin protocols of each version. The list is empty if the source does not report them.
    pub(crate) versions: BTreeMap<Version, Vec<String>>,
    /// Messages from the registry for the user.
    pub(crate) warnings: Vec<String>,
}

impl FromIterator<Version> for VersionList {
    fn from_iter<I: IntoIterator<Item = Version>>(versions: I) -> Self {
        let versions = versions.into_iter().map(|version| (version, Vec::new()));
        Self {
            versions: versions.collect(),
            warnings: Vec::new(),
        }
    }
}

/// Where to download a package, and the hashes that it must match.
#[derive(Debug)]
pub(crate) struct PackageMetadata {
    pub(crate) package: PackageLocation,
    pub(crate) expected: ExpectedHashes,
}

/// The hashes that a download must match, by the kind of source that listed them.
#[derive(Clone, Debug)]
pub(crate) enum ExpectedHashes {
    Registry {
        /// The ID of the key that signed the checksum file, or `None` if OpenTofu's registry has no key for the
        /// provider.
        key: Option<String>,
        /// The `zh:` hash of this package.
        archive: String,
        /// The `zh:` hashes of all packages in the checksum file.
        all_platforms: Hashes,
    },
    /// The package must match one of these hashes, unless the set is empty.
    Mirror(Hashes),
}

impl ExpectedHashes {
    /// Checks the `zh:` hash before unpacking. The error describes the expected hashes.
    ///
    /// If a mirror lists an `h1:` hash, the package may still match once it is unpacked. The archive is then accepted,
    /// and [`Self::verify`] decides.
    pub(crate) fn verify_archive(&self, archive: &str) -> Result<(), String> {
        let is_h1 = |hash: &String| hash::is_supported(hash) && hash.starts_with("h1:");
        match self {
            Self::Mirror(listed) if listed.iter().any(is_h1) => Ok(()),
            _ => self.verify(&Hashes::from([archive.to_owned()])),
        }
    }

    /// Checks the complete hashes of an unpacked package. The error describes the expected hashes.
    pub(crate) fn verify(&self, hashes: &Hashes) -> Result<(), String> {
        let listed = match self {
            Self::Registry { archive, .. } if hashes.contains(archive) => return Ok(()),
            Self::Registry { archive, .. } => return Err(archive.clone()),
            Self::Mirror(listed) => listed,
        };
        if listed.is_empty() {
            return Ok(());
        }

        let supported: Vec<&str> = listed
            .iter()
            .map(String::as_str)
            .filter(|hash| hash::is_supported(hash))
            .collect();
        if supported.is_empty() {
            Err("a checksum with a supported scheme (h1: or zh:)".to_owned())
        } else if supported.iter().any(|hash| hashes.contains(*hash)) {
            Ok(())
        } else {
            Err(supported.join(" or "))
        }
    }

    /// The ID of the signing key, if any.
    pub(crate) fn key(&self) -> Option<String> {
        match self {
            Self::Registry { key, .. } => key.clone(),
            Self::Mirror(_) => None,
        }
    }

    /// The hashes that a lock file may record without downloading their packages.
    pub(crate) fn trusted_hashes(&self) -> Hashes {
        match self {
            Self::Registry { all_platforms, .. } => all_platforms.clone(),
            // A mirror's hashes are unsigned, so they are trusted only for the downloaded package.
            Self::Mirror(_) => Hashes::new(),
        }
    }
}

#[derive(Debug)]
pub(crate) enum PackageLocation {
    Http(Endpoint),
    /// An OCI repository and a blob digest.
    Blob(String, String),
}

impl PackageLocation {
    /// Downloads the archive to a file.
    pub(crate) async fn save(&self, client: &Client, file: &mut std::fs::File) -> Result<(), FetchError> {
        match self {
            Self::Http(endpoint) => {
                let mut reply = client.get(endpoint, "*/*", client.deadline()).await?;
                if !reply.is_success() {
                    return Err(reply.failure());
                }
                reply.save(file).await
            }
            Self::Blob(repository, digest) => client.repository(repository)?.blob(digest, file).await,
        }
    }
}
