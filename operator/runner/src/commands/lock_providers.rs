//! The `providers lock` command, which records provider checksums for several platforms without starting a provider.
//!
//! An existing entry keeps its version and checksums. Behavior reference: Terraform
//! `internal/command/providers_lock.go`.

use std::{collections::BTreeMap, path::Path};

use ashlar_addr::{Constraints, Provider, Version};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_install::{Hashes, Installer, Platform};

use crate::providers::{LockEntry, LockFile, PackageOrigin, describe_constraints};

/// The result of locking one provider for one platform.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LockedPackage {
    /// The provider's address.
    pub provider: Provider,
    /// The package's platform.
    pub platform: Platform,
    /// How the lock file changed.
    pub news: LockChange,
}

/// How locking a package changed the lock file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockChange {
    /// The provider had no entry before.
    Provider,
    /// The provider's entry gained checksums.
    Checksums,
    /// The entry already had all checksums.
    Nothing,
}

/// Records the configuration's providers in the lock file in `directory`. If `only` is not empty, records only the
/// providers in it.
pub async fn lock_providers(
    installer: &Installer,
    directory: &Path,
    tree: &Tree,
    sources: &mut Sources,
    platforms: &[Platform],
    only: &[Provider],
) -> Result<Vec<LockedPackage>, Diags> {
    let before = LockFile::read(directory, sources)?;
    let required = providers_to_lock(tree, only)?;
    let requirements = describe_constraints(tree, sources);

    let mut after = before.clone();
    let mut packages = Vec::new();
    for (provider, constraints) in required {
        let origin = PackageOrigin::new(installer, &provider, tree.root().dialect, &before);
        let requirements = requirements.get(&provider).map(Vec::as_slice).unwrap_or_default();
        let version = select_version(&origin, &constraints, requirements).await?;

        for platform in platforms {
            // Skip verification against the lock file, which may not have this platform's checksums yet.
            let installed = origin.install_unlocked(&version, platform).await;
            let installed = installed.map_err(|error| lock_error(Diag::from(error).detail))?;
            // `vouched` has the checksums that the registry publishes for all platforms.
            let mut hashes: Hashes = installed.hashes.into_iter().chain(installed.vouched).collect();

            let change = match before.0.get(&installed.provider) {
                None => LockChange::Provider,
                Some(old) if !hashes.is_subset(&old.hashes) => LockChange::Checksums,
                Some(_) => LockChange::Nothing,
            };

            // Keep the checksums that the entry already has, including those of the platforms locked so far.
            if let Some(earlier) = after.0.remove(&installed.provider)
                && earlier.version == version
            {
                hashes.extend(earlier.hashes);
            }
            let locked = LockEntry {
                version: version.clone(),
                constraints: constraints.canonical(),
                hashes,
            };
            after.0.insert(installed.provider, locked);

            packages.push(LockedPackage {
                provider: provider.clone(),
                platform: platform.clone(),
                news: change,
            });
        }
    }

    if after != before {
        after.write(directory)?;
    }
    Ok(packages)
}

/// Returns the installable providers of the configuration, with their constraints. If `only` is not empty, returns only
/// the providers in it, and fails if the configuration does not require one of them.
fn providers_to_lock(tree: &Tree, only: &[Provider]) -> Result<BTreeMap<Provider, Constraints>, Diags> {
    let mut required = tree.requirements();
    required.retain(|provider, _| !provider.is_builtin());

    if let Some(provider) = only.iter().find(|provider| !required.contains_key(provider)) {
        let detail = format!(
            "The configuration does not require provider {provider}. Run `ashlar providers` to list \
             the required providers."
        );
        return Err(Diag::error("Invalid provider argument", detail).into());
    }

    required.retain(|provider, _| only.is_empty() || only.contains(provider));
    Ok(required)
}

/// Returns each required provider's locked version and checksums, or else its newest allowed version.
pub async fn provider_versions(
    installer: &Installer,
    directory: &Path,
    tree: &Tree,
    sources: &mut Sources,
) -> Result<Vec<(Provider, Version, Hashes)>, Diags> {
    let locks = LockFile::read(directory, sources)?;
    let requirements = describe_constraints(tree, sources);

    let mut versions = Vec::new();
    for (provider, constraints) in tree.requirements() {
        if provider.is_builtin() {
            continue;
        }

        let origin = PackageOrigin::new(installer, &provider, tree.root().dialect, &locks);
        let requirements = requirements.get(&provider).map(Vec::as_slice).unwrap_or_default();
        let version = select_version(&origin, &constraints, requirements).await?;
        versions.push(match origin.entry() {
            Some((address, locked)) => (address.clone(), version, locked.hashes.clone()),
            None => (provider, version, Hashes::new()),
        });
    }
    Ok(versions)
}

/// Returns the locked version, which must satisfy `constraints`, or else the newest allowed version. `requirements`
/// describes where each constraint is declared, for the error message.
async fn select_version(
    origin: &PackageOrigin,
    constraints: &Constraints,
    requirements: &[String],
) -> Result<Version, Diags> {
    let Some((provider, locked)) = origin.entry() else {
        let newest = origin
            .installer
            .select_version(&origin.provider, constraints, requirements);
        return newest.await.map_err(|error| lock_error(Diag::from(error).detail));
    };

    if !constraints.allow_provider(&locked.version) {
        return Err(lock_error(format!(
            ".terraform.lock.hcl locks provider {provider} to version {}, but the configuration requires \
             {constraints}. Remove the provider's block from the lock file, then run the command again.",
            locked.version
        )));
    }
    Ok(locked.version.clone())
}

fn lock_error(detail: String) -> Diags {
    Diag::error("Could not retrieve providers for locking", detail).into()
}
