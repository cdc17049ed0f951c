//! Chooses between the lock entries and packages of the two public registries.
//!
//! In a configuration, plan or state, `hashicorp/aws` is always on `registry.terraform.io`. Its package can come from
//! `registry.opentofu.org`, and its lock entry then has that host, as in a lock file that OpenTofu wrote.
//!
//! For example, `hashicorp/aws` can have two lock entries: its *own*, `registry.terraform.io/hashicorp/aws`, and
//! *OpenTofu's*, `registry.opentofu.org/hashicorp/aws`. OpenTofu compiles the `hashicorp` providers itself, so their
//! checksums differ between the two. A `PackageOrigin` is created for each provider before it is installed or locked.

use ashlar_addr::{Provider, Version};
use ashlar_diag::Diag;
use ashlar_install::{
    Hashes, InstallError, Installed, Installer, Platform, opentofu_address, portable_hashes,
};
use ashlar_sources::PublicRegistry;
use ashlar_value::Dialect;

use super::lock_file::{LockEntry, LockFile};

/// Where one provider's package comes from, and which lock entries apply to it.
pub(crate) struct PackageOrigin {
    pub(crate) provider: Provider,
    pub(crate) installer: Installer,
    /// The lock entry under the provider's own address.
    own: Option<LockEntry>,
    /// The lock entry under OpenTofu's address, if that is in effect.
    opentofu: Option<(Provider, LockEntry)>,
}

#[expect(
    clippy::result_large_err,
    reason = "the installer returns this type, and a failed installation is rare"
)]
impl PackageOrigin {
    pub(crate) fn new(
        installer: &Installer,
        provider: &Provider,
        dialect: Dialect,
        locks: &LockFile,
    ) -> Self {
        let own = locks.0.get(provider).cloned();
        // OpenTofu's address applies in two cases: the installer is set to that registry, or an OpenTofu configuration
        // has a lock file that uses that registry and lacks the provider's own entry.
        let follows_lock_file =
            dialect == Dialect::OpenTofu && own.is_none() && locks.uses(PublicRegistry::OpenTofu);
        let uses_opentofu = follows_lock_file || installer.public_registry() == PublicRegistry::OpenTofu;
        let address = if uses_opentofu {
            opentofu_address(provider)
        } else {
            None
        };

        // A lock file must not select a registry that the installation methods exclude.
        let installer = match &address {
            Some(address) if installer.uses_registry_for(address) => {
                installer.clone().with_public_registry(PublicRegistry::OpenTofu)
            }
            _ => installer.clone(),
        };

        let opentofu = address.and_then(|address| {
            let entry = locks.0.get(&address)?.clone();
            Some((address, entry))
        });
        Self {
            provider: provider.clone(),
            installer,
            own,
            opentofu,
        }
    }

    /// The lock entry that determines the version, with its address.
    pub(crate) fn entry(&self) -> Option<(&Provider, &LockEntry)> {
        self.entries().next()
    }

    /// The lock entries that apply, in order of precedence.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (&Provider, &LockEntry)> {
        let opentofu = self.opentofu.iter().map(|(address, locked)| (address, locked));
        opentofu.chain(self.own.iter().map(|locked| (&self.provider, locked)))
    }

    /// Returns the locked checksums that a package must match if it is published under `address`. An empty set accepts any
    /// package.
    fn hashes(&self, address: &Provider, version: &Version) -> Hashes {
        let entries = || self.entries().filter(|(_, locked)| locked.version == *version);
        let has_entry = entries().any(|(entry, _)| entry == address);
        // If the lock file has an entry for `address`, the checksums of both entries are acceptable, because a mirror
        // can hold either registry's build. Otherwise, the checksums are those of the other registry. They apply only
        // if both registries serve the same build, which is not the case for `hashicorp` providers.
        let all = entries().flat_map(|(_, locked)| locked.hashes.clone()).collect();
        if has_entry {
            all
        } else {
            portable_hashes(address, &all)
        }
    }

    /// Installs a version and verifies it against the lock file.
    pub(crate) async fn install(&self, version: &Version) -> Result<Installed, InstallError> {
        let hashes = |address: &Provider| self.hashes(address, version);
        let installed = self.install_with(version, &Platform::current(), hashes).await?;

        // The installer received only the checksums for the requested address. A package from OpenTofu's registry can
        // have a different address, so compare the package with the checksums for its actual address too.
        let locked = hashes(&installed.provider);
        if locked.is_empty() || !locked.is_disjoint(&installed.hashes) {
            return Ok(installed);
        }
        Err(InstallError::Locked {
            provider: installed.provider,
            version: version.clone(),
        })
    }

    /// Installs a version without comparing it with the lock file.
    pub(crate) async fn install_unlocked(
        &self,
        version: &Version,
        platform: &Platform,
    ) -> Result<Installed, InstallError> {
        self.install_with(version, platform, |_| Hashes::new()).await
    }

    /// Tries the mirrors under OpenTofu's address if its lock entry applies, and then the provider's own address.
    async fn install_with(
        &self,
        version: &Version,
        platform: &Platform,
        hashes: impl Fn(&Provider) -> Hashes,
    ) -> Result<Installed, InstallError> {
        let installer = &self.installer;
        let provider = &self.provider;

        if let Some((address, _)) = &self.opentofu {
            match installer
                .install_from_mirror(address, version, platform, &hashes(address))
                .await
            {
                Err(error) if error.is_not_found() => {}
                result => return result,
            }
        }

        installer
            .install_for(provider, version, platform, &hashes(provider))
            .await
    }

    /// The lock entry to write for a package. Returns `None` if the package has no version.
    ///
    /// It also returns `None` if OpenTofu's lock entry applies, but the package was served under the provider's own
    /// address, for example by a mirror. The existing entries then remain unchanged.
    pub(crate) fn updated_entry(
        &self,
        installed: &Installed,
        constraints: String,
    ) -> Option<(Provider, LockEntry)> {
        let version = installed.version.clone()?;
        if self.opentofu.is_some() && installed.provider == self.provider {
            return None;
        }

        let earlier = self
            .entries()
            .filter(|(address, locked)| **address == installed.provider && locked.version == version)
            .flat_map(|(_, locked)| &locked.hashes);
        let hashes = earlier
            .chain(&installed.hashes)
            .chain(&installed.vouched)
            .cloned()
            .collect();
        let entry = LockEntry {
            version,
            constraints,
            hashes,
        };
        Some((installed.provider.clone(), entry))
    }

    /// Warns if the lock file has only checksums of the other registry's build.
    pub(crate) fn warning(&self, installed: &Installed) -> Option<Diag> {
        let (address, locked) = self.entry()?;
        let is_unverified = installed.version.as_ref() == Some(&locked.version)
            && locked.hashes.is_disjoint(&installed.hashes)
            && !locked.hashes.is_empty()
            && self.hashes(&installed.provider, &locked.version).is_empty();
        if !is_unverified {
            return None;
        }

        let detail = format!(
            ".terraform.lock.hcl has checksums for {address}, but version {} was installed as {}, which is a \
             different build. Run `ashlar providers lock` with the same registry or mirror, and commit the file.",
            locked.version, installed.provider
        );
        Some(Diag::warning(
            "Provider checksums in the lock file do not apply",
            detail,
        ))
    }
}

/// Returns the installer with which to upgrade the providers in the lock file `earlier`. If OpenTofu wrote that file,
/// the installer uses OpenTofu's registry. Otherwise it is a copy of `installer`.
pub(crate) fn installer_for_upgrade(
    installer: &Installer,
    dialect: Dialect,
    earlier: &LockFile,
) -> Installer {
    let is_from_opentofu = dialect == Dialect::OpenTofu
        && !earlier.uses(PublicRegistry::Terraform)
        && earlier.0.keys().any(|provider| {
            *provider.host == *PublicRegistry::OpenTofu.host() && installer.uses_registry_for(provider)
        });
    if is_from_opentofu {
        installer.clone().with_public_registry(PublicRegistry::OpenTofu)
    } else {
        installer.clone()
    }
}

#[cfg(test)]
mod tests;
