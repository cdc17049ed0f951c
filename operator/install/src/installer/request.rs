//! Identifies the package to install, and its key in the cache index.

use std::path::PathBuf;

use ashlar_addr::{Provider, Version};

use super::Installed;
use crate::{
    cache::{InUse, unpack::UnpackError},
    error::{InstallError, Result},
    hash::Hashes,
    method::Location,
    platform::Platform,
};

/// A package, with the hashes that the dependency lock file has for it.
#[derive(Clone, Debug)]
pub(crate) struct PackageRequest {
    pub(crate) provider: Provider,
    pub(crate) version: Version,
    pub(crate) platform: Platform,
    pub(crate) locked: Hashes,
}

impl PackageRequest {
    pub(crate) fn new(provider: &Provider, version: &Version, platform: &Platform, locked: &Hashes) -> Self {
        Self {
            provider: provider.clone(),
            version: version.clone(),
            platform: platform.clone(),
            locked: locked.clone(),
        }
    }

    /// The same request for `provider`, which is the address under which a registry publishes the package. If that
    /// address differs, only the locked hashes that [`portable_hashes`] returns are retained.
    pub(crate) fn published_as(&self, provider: Provider) -> Self {
        if provider == self.provider {
            return self.clone();
        }
        let hashes = portable_hashes(&provider, &self.locked);
        Self::new(&provider, &self.version, &self.platform, &hashes)
    }

    pub(crate) fn not_found(&self, origin: String) -> InstallError {
        InstallError::Platform {
            provider: self.provider.clone(),
            version: self.version.clone(),
            platform: self.platform.clone(),
            place: origin,
        }
    }

    pub(crate) fn cache_error(&self, error: UnpackError) -> InstallError {
        InstallError::Keep {
            provider: self.provider.clone(),
            version: self.version.clone(),
            error,
        }
    }

    /// Fails unless the package has one of the locked hashes, or none is locked.
    pub(crate) fn check(&self, hashes: &Hashes) -> Result<()> {
        if self.locked.is_empty() || !self.locked.is_disjoint(hashes) {
            return Ok(());
        }
        Err(InstallError::Locked {
            provider: self.provider.clone(),
            version: self.version.clone(),
        })
    }

    /// Checks the `zh:` hash of an archive before it is unpacked. If any locked hash has another scheme, such as `h1:`,
    /// the unpacked files may still match it. The archive is then accepted, and [`Self::check`] decides later.
    pub(crate) fn check_archive(&self, archive: &str) -> Result<()> {
        if self.locked.iter().any(|hash| !hash.starts_with("zh:")) {
            return Ok(());
        }
        self.check(&Hashes::from([archive.to_owned()]))
    }

    pub(crate) fn installed(
        &self,
        dir: PathBuf,
        hashes: Hashes,
        trusted_hashes: Hashes,
        in_use: Option<InUse>,
    ) -> Installed {
        Installed {
            provider: self.provider.clone(),
            version: Some(self.version.clone()),
            folder: dir,
            hashes,
            vouched: trusted_hashes,
            in_use,
        }
    }
}

/// The checksums that are valid at both public registries, Terraform's and OpenTofu's.
///
/// OpenTofu compiles the `hashicorp` providers itself, so their checksums differ. For all other providers, both
/// registries link to the author's packages.
pub fn portable_hashes(provider: &Provider, hashes: &Hashes) -> Hashes {
    if &*provider.namespace == "hashicorp" {
        Hashes::new()
    } else {
        hashes.clone()
    }
}

/// The location, provider, version and platform. Their hash names an index file, so the format must not change.
pub(crate) struct IndexKey(pub(crate) [String; 4]);

impl IndexKey {
    pub(crate) fn new(location: &Location, request: &PackageRequest) -> Self {
        let origin = match location {
            Location::Direct => "direct".to_owned(),
            Location::Filesystem(dir) => format!("filesystem {}", dir.display()),
            Location::Network(url) => format!("network {url}"),
            Location::Oci(template) => format!("oci {template}"),
        };
        Self([
            origin,
            request.provider.to_string(),
            request.version.to_string(),
            request.platform.to_string(),
        ])
    }

    pub(crate) fn parts(&self) -> [&str; 4] {
        self.0.each_ref().map(String::as_str)
    }
}
