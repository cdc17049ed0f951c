//! The messages with which one installer obtains packages from the cache of another.
//!
//! The receiver is the installer in a run's Job, and the *upstream* installer is the operator's, so that each Job does
//! not download its providers again. `installer::import` sends these messages, and `installer::export` answers them.
//!
//! The upstream installer downloads and verifies a package, and sends a manifest with the SHA-256 and BLAKE3 hashes of
//! each file. The receiver computes only BLAKE3, which is several times faster. If that matches, the receiver accepts
//! the manifest's SHA-256.
//!
//! An *installation method* is a place to install providers from, such as a registry or a mirror.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read},
    os::unix::fs::PermissionsExt,
    path::Path,
};

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

use crate::{
    digests::{CachedDigest, Digests},
    hash::{self, Hashes},
};

/// A connection to [`Installer::export_versions`](crate::Installer::export_versions) and
/// [`Installer::export_package`](crate::Installer::export_package) in another process.
///
/// An implementation must authenticate every result except the content of a package, which the receiver checks against
/// the manifest. An implementation does not retry.
#[async_trait]
pub trait UpstreamCache: Send + Sync {
    /// Lists the versions that one installation method has.
    async fn versions(&self, query: &ProviderQuery) -> Result<Vec<String>, CacheMiss>;

    /// Returns a package's manifest, and a blocking reader for the concatenated content of its files.
    async fn package(
        &self,
        query: &PackageQuery,
    ) -> Result<(PackageManifest, Box<dyn Read + Send>), CacheMiss>;
}

/// Identifies a provider at one installation method.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ProviderQuery {
    pub(crate) provider: String,
    pub(crate) platform: String,
    /// The description of the method's location. The upstream installer uses it only to select one of its own methods.
    pub(crate) location: String,
    pub(crate) public_registry: String,
    pub(crate) requires_signatures: bool,
}

/// Identifies a package at one installation method.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PackageQuery {
    pub(crate) source: ProviderQuery,
    /// The version to install.
    pub(crate) version: String,
    /// The hashes in the dependency lock file. The package must match one of them, unless there are none.
    pub(crate) locked: Hashes,
}

/// The hashes and files of a verified package.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PackageManifest {
    /// The provider's address at the registry that supplied the package.
    pub(crate) provider: String,
    pub(crate) hashes: Hashes,
    /// The hashes for all platforms, from the registry's checksum file.
    pub(crate) trusted_hashes: Hashes,
    /// The files by relative path. Their content is sent in this order.
    pub(crate) files: BTreeMap<String, FileManifest>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct FileManifest {
    pub(crate) size: u64,
    pub(crate) is_executable: bool,
    pub(crate) sha256: String,
    pub(crate) blake3: String,
}

impl PackageManifest {
    /// The `h1:` hash of the listed files. Fails if a name contains a newline.
    pub(crate) fn h1(&self) -> io::Result<String> {
        hash::listing_h1(self.files.iter().map(|(name, file)| (name, &file.sha256)))
    }

    /// Whether `dir` has exactly the listed files. The SHA-256 of each matching file is added to `digests`.
    pub(crate) fn describes(&self, dir: &Path, digests: &Digests) -> bool {
        let Ok(root) = dir.canonicalize() else {
            return false;
        };

        let verified_sha256 = |path: &Path| {
            let name = path.strip_prefix(&root).ok().and_then(Path::to_str);
            let expected = name.and_then(|name| self.files.get(name));
            let expected = expected.ok_or(io::ErrorKind::NotFound)?;

            let metadata = path.metadata()?;
            let is_executable = metadata.permissions().mode() & 0o111 != 0;
            // Require a regular file, because opening a FIFO would block. Compare the executable bit, because it decides
            // which file is the provider's binary.
            if !metadata.is_file()
                || metadata.len() != expected.size
                || is_executable != expected.is_executable
            {
                return Err(io::ErrorKind::InvalidData.into());
            }
            if is_executable {
                // This also fails on a volume that is mounted with `noexec`.
                rustix::fs::access(path, rustix::fs::Access::EXEC_OK)?;
            }

            let file = File::open(path)?;
            // This records the metadata before the file is read, so that a concurrent write invalidates the digest.
            let digest = CachedDigest::assume(&file, expected.sha256.clone())?;
            if digests.blake3_of(&file, path)? != expected.blake3 {
                return Err(io::ErrorKind::InvalidData.into());
            }
            digests.insert(path, &digest);
            Ok(digest.digest)
        };

        let Ok(found) = hash::dir_h1(&root, verified_sha256) else {
            return false;
        };
        self.h1().is_ok_and(|listed| listed == found)
    }
}

/// Why an upstream cache did not supply a package or a list of versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum CacheMiss {
    /// The upstream installer does not have this method, or does not allow the provider.
    Declined,
    /// The registry has no such provider.
    UnknownProvider,
    /// The location does not have the provider or package.
    NotFound,
    /// The package matches none of the locked hashes.
    Locked,
    /// The request failed for this reason.
    Failed(String),
    /// The connection failed for this reason, and a later attempt may succeed.
    Unreachable(String),
}
