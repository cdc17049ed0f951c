//! Installation errors and their diagnostics. No message contains a credential.
//!
//! Behavior reference: Terraform `internal/command/init.go`, for the summaries.

mod format;
pub(crate) mod mirror;

use std::path::PathBuf;

use ashlar_addr::{Provider, Version};
use ashlar_diag::Diag;
use ashlar_sources::FetchError;

use self::{
    format::{
        bullets, chain, join, list_locations, newest_versions, prerelease_hint, suggest_version,
        without_period,
    },
    mirror::{MirrorError, MirrorWriteError},
};
use crate::{
    cache::unpack::UnpackError, checksum_file::ChecksumFileError, platform::Platform,
    signature::SignatureError,
};

pub(crate) type Result<T, E = InstallError> = std::result::Result<T, E>;

/// A failure to find, download, verify or store a provider.
#[derive(Debug, thiserror::Error)]
pub enum InstallError {
    /// Service discovery failed on the provider's host.
    #[error("service discovery at {host} failed: {}", without_period(.fault))]
    Host {
        /// The host name.
        host: String,
        /// The cause.
        fault: FetchError,
    },
    /// The provider's host has no provider registry.
    #[error("host {host} is not a provider registry. Check the source address {provider}")]
    NoRegistry {
        /// The host name.
        host: String,
        /// The provider address.
        provider: Provider,
    },
    /// The registry has no such provider.
    #[error(
        "provider {provider} was not found in the registry {}. Check its source address in \
         required_providers, and the credentials if it is private",
        .provider.host
    )]
    Unknown {
        /// The provider address.
        provider: Provider,
    },
    /// No installation method has the provider.
    #[error(
        "provider {provider} was not found in {}. Check its source address and the provider installation \
         settings",
        list_locations(.places)
    )]
    NotFound {
        /// The provider address.
        provider: Provider,
        /// The locations that were searched.
        places: Vec<String>,
    },
    /// No available version matches the constraints.
    #[error(
        "no version of provider {provider} matches {constraints}. Available versions: {}{}{}",
        newest_versions(.versions), prerelease_hint(.versions), bullets(.asks)
    )]
    NoVersion {
        /// The provider address.
        provider: Provider,
        /// The combined version constraints.
        constraints: String,
        /// One line for each module's requirement.
        asks: Vec<String>,
        /// The available versions, oldest first.
        versions: Vec<Version>,
    },
    /// The locked version is no longer available.
    #[error(
        "version {version} of provider {provider} is locked in .terraform.lock.hcl but is no longer \
         available. Available versions: {}. Run `ashlar plan --upgrade` to update the lock file", newest_versions(.versions)
    )]
    Gone {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The available versions, oldest first.
        versions: Vec<Version>,
    },
    /// A metadata request to a registry or mirror failed.
    #[error("no metadata about {provider} was obtained from {place}: {}", without_period(.fault))]
    Query {
        /// The provider address.
        provider: Provider,
        /// The registry or mirror.
        place: String,
        /// The cause.
        fault: FetchError,
    },
    /// A registry or mirror returned an invalid response.
    #[error("{place} returned an invalid response for provider {provider}: {why}")]
    Answer {
        /// The provider address.
        provider: Provider,
        /// The registry or mirror.
        place: String,
        /// The problem with the response.
        why: String,
    },
    /// There is no package for this platform.
    #[error(
        "a build for {platform} is needed, but {place} lists none under {provider} {version}. Select a \
         version that has one"
    )]
    Platform {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The requested platform.
        platform: Platform,
        /// The registry or mirror.
        place: String,
    },
    /// The version supports neither plugin protocol 5 nor 6.
    #[error(
        "provider {provider} {version} uses plugin protocol {}, but Ashlar requires 5 or 6. {}",
        join(.protocols), suggest_version(.version, .closest.as_ref(), .constraints)
    )]
    Protocol {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The protocols that it supports.
        protocols: Vec<String>,
        /// The nearest version with a supported protocol.
        closest: Option<Version>,
        /// The version constraints, or empty if they are unknown.
        constraints: String,
    },
    /// The package download failed.
    #[error("failed to download provider {provider} {version}: {}", without_period(.fault))]
    Fetch {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The cause.
        fault: FetchError,
    },
    /// The checksum file does not confirm the registry's checksum.
    #[error("failed to verify provider {provider} {version}: {error}")]
    Sums {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The cause.
        error: ChecksumFileError,
    },
    /// The checksum file has no valid signature.
    #[error("failed to verify provider {provider} {version}: {error}")]
    Signature {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The cause.
        error: SignatureError,
    },
    /// The package does not match the checksum from its registry or mirror.
    #[error(
        "checksum mismatch for provider {provider} {version} from {place}: found {found}, expected \
         {wanted}. The package is corrupt or was tampered with"
    )]
    Checksum {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The registry or mirror.
        place: String,
        /// The hash of the downloaded archive.
        found: String,
        /// The expected hashes.
        wanted: String,
    },
    /// The package matches no hash in the dependency lock file.
    #[error(
        "the package of provider {provider} {version} matches none of the checksums in \
         .terraform.lock.hcl. If the lock file was created on another platform, add this platform with \
         `ashlar providers lock`. Otherwise, the package may have been tampered with"
    )]
    Locked {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
    },
    /// The package could not be unpacked into the cache.
    #[error("failed to unpack provider {provider} {version} into the cache")]
    Keep {
        /// The provider address.
        provider: Provider,
        /// The provider version.
        version: Version,
        /// The cause.
        #[source]
        error: UnpackError,
    },
    /// An internal error, which indicates a bug.
    #[error("internal error while installing a provider: {0}. Please report this bug")]
    Broken(String),
    /// Writing to a filesystem mirror failed.
    #[error(transparent)]
    Lay(#[from] MirrorWriteError),
    /// Installing from a filesystem mirror failed.
    #[error(transparent)]
    Mirror(#[from] MirrorError),
    /// A development override could not be loaded.
    #[error("failed to load provider {provider} from the dev_overrides directory {}", .folder.display())]
    Override {
        /// The provider address.
        provider: Provider,
        /// The override's directory.
        folder: PathBuf,
        /// The cause.
        #[source]
        error: Box<MirrorError>,
    },
}

impl InstallError {
    /// Whether a source merely lacks the provider or package, so that the next method may be tried.
    pub fn is_not_found(&self) -> bool {
        matches!(
            self,
            Self::Unknown { .. }
                | Self::NotFound { .. }
                | Self::Platform { .. }
                | Self::Mirror(MirrorError::Absent { .. })
        )
    }

    /// Adds the version constraints to a [`Self::Protocol`] error. Other errors are unchanged.
    #[must_use]
    pub fn with_constraints(mut self, requested: &str) -> Self {
        if let Self::Protocol { constraints, .. } = &mut self {
            requested.clone_into(constraints);
        }
        self
    }

    /// The message, followed by those of its causes.
    pub(crate) fn with_causes(&self) -> String {
        chain(self)
    }

    /// Whether a later attempt may succeed without a configuration change.
    pub fn is_transient(&self) -> bool {
        match self {
            Self::Host { fault, .. } | Self::Query { fault, .. } | Self::Fetch { fault, .. } => {
                fault.is_transient()
            }
            // Space becomes available when other runs finish.
            Self::Keep { error, .. } => matches!(error, UnpackError::Full { .. }),
            _ => false,
        }
    }
}

impl From<InstallError> for Diag {
    fn from(error: InstallError) -> Self {
        let summary = match &error {
            InstallError::NoRegistry { .. } => "Invalid provider registry host",
            InstallError::Platform { .. } | InstallError::Protocol { .. } => "Incompatible provider version",
            InstallError::Host { .. }
            | InstallError::Unknown { .. }
            | InstallError::NotFound { .. }
            | InstallError::NoVersion { .. }
            | InstallError::Gone { .. }
            | InstallError::Query { .. }
            | InstallError::Answer { .. } => "Failed to query available provider packages",
            InstallError::Mirror(error) => return error.diag(),
            InstallError::Fetch { .. }
            | InstallError::Sums { .. }
            | InstallError::Signature { .. }
            | InstallError::Checksum { .. }
            | InstallError::Locked { .. }
            | InstallError::Keep { .. }
            | InstallError::Broken(_)
            | InstallError::Lay(_)
            | InstallError::Override { .. } => "Failed to install provider",
        };

        let mut detail = error.with_causes();
        if let Some(first) = detail.get(..1) {
            let first = first.to_uppercase();
            detail.replace_range(..1, &first);
        }
        Diag::error(summary, format!("{detail}."))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unmatched_constraint_explains_pre_releases() {
        let message = |available: &str| {
            let error = InstallError::NoVersion {
                provider: "a/b".parse().unwrap(),
                constraints: ">= 1.1.0-beta1".to_owned(),
                asks: Vec::new(),
                versions: vec![available.parse().unwrap()],
            };
            error.to_string()
        };
        assert!(message("1.1.0-beta2").ends_with("exact constraint, such as version = \"1.1.0-beta2\""));
        assert!(message("1.0.0").ends_with("Available versions: 1.0.0"));
    }
}
