//! Installs one provider and computes the digest that a plan records for it.

use ashlar_addr::{Constraints, Version};
use ashlar_diag::Diag;
use ashlar_install::{InstallError, Installed};
use ashlar_plan::ProviderPin;
use ashlar_provider::Binary;

use super::origin::PackageOrigin;

/// The version that a plan records for a development override.
const OVERRIDE_VERSION: &str = "dev";

/// Installs the version that an earlier run of the Workspace selected.
async fn install_pinned(origin: &PackageOrigin, version: &Version) -> Result<Installed, Diag> {
    origin.install(version).await.map_err(|error| {
        let is_absent = error.is_not_found();
        let mut diag = Diag::from(error);
        if is_absent {
            diag.detail = format!(
                "Provider {} is pinned to version {version}. To select another, set the annotation ashlar.dev/upgradeProviders \
                 to a new value. Cause: {}",
                origin.provider.for_display(),
                diag.detail
            );
        }
        diag
    })
}

/// Installs a provider. In order of precedence, uses its development override, its locked version, the version that an
/// earlier run `pinned`, or the newest allowed version. `requirements` describes the constraints for error messages.
pub(super) async fn install_allowed(
    origin: &PackageOrigin,
    pinned: Option<&Version>,
    constraints: &Constraints,
    requirements: &[String],
) -> Result<Installed, Diag> {
    let installer = &origin.installer;
    let provider = &origin.provider;
    if let Some(overridden) = installer.load_override(provider).await {
        return overridden.map_err(Diag::from);
    }

    let Some((address, locked)) = origin.entry() else {
        if let Some(version) = pinned.filter(|version| constraints.allow_provider(version)) {
            return install_pinned(origin, version).await;
        }

        let version = installer
            .select_version(provider, constraints, requirements)
            .await?;
        let installed = origin.install(&version).await;
        return installed.map_err(|error| error.with_constraints(&constraints.to_string()).into());
    };

    if !constraints.allow_provider(&locked.version) {
        let requirements: String = requirements.iter().map(|line| format!("\n  - {line}")).collect();
        let detail = format!(
            ".terraform.lock.hcl locks provider {address} to version {}, but the configuration requires \
             {constraints}. Run `ashlar plan --upgrade` to update the lock file.{requirements}",
            locked.version
        );
        return Err(Diag::error("Failed to query available provider packages", detail));
    }

    match origin.install(&locked.version).await {
        Err(error) if error.is_not_found() => {
            // Distinguish a withdrawn version from one that has no package for this platform.
            let versions = installer.versions(provider).await?;
            if versions.contains(&locked.version) {
                return Err(error.into());
            }
            let withdrawn = InstallError::Gone {
                provider: provider.clone(),
                version: locked.version.clone(),
                versions,
            };
            Err(withdrawn.into())
        }
        installed => Ok(installed?),
    }
}

/// Finds the executable of a package and hashes it, on a blocking thread.
pub(super) async fn pin_executable(
    origin: &PackageOrigin,
    installed: &Installed,
) -> Result<(Binary, ProviderPin), Diag> {
    let installer = origin.installer.clone();
    let provider = origin.provider.clone();
    let installed = installed.clone();

    let work = move || {
        let path = installed.binary()?;
        // A mirror can be relative to the current directory, but the provider starts in the root module.
        let path = std::path::absolute(&path).unwrap_or(path);
        let digest = installer.digests().sha256(&path).map_err(|error| {
            let detail = format!("Cannot read the provider executable {}: {error}.", path.display());
            Diag::error("Failed to instantiate provider", detail)
        })?;

        let digest = format!("sha256:{digest}");
        let version = installed.version.as_ref().map(Version::to_string);
        let pin = ProviderPin {
            provider,
            version: version.unwrap_or_else(|| OVERRIDE_VERSION.to_owned()),
            digest: digest.clone(),
        };
        let binary = Binary {
            path,
            digest: Some(digest),
        };
        Ok((binary, pin))
    };

    tokio::task::spawn_blocking(work).await.unwrap_or_else(|error| {
        let detail = format!("The search for the provider executable stopped unexpectedly: {error}.");
        Err(Diag::error("Failed to instantiate provider", detail))
    })
}
