//! Selects and installs the executable, or finds the sidecar, of each provider in a run.

use std::collections::BTreeMap;

use ashlar_addr::{Constraints, Provider, Version};
use ashlar_config::Tree;
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_install::{InUse, Installed, Installer, Platform};
use ashlar_plan::{Plan, ProviderPin};
use ashlar_provider::{Binary, Sidecar};
use ashlar_state::State;
use ashlar_value::Dialect;
use futures::{StreamExt, stream};

use super::{
    declaration::{describe_constraints, with_declaration},
    install::{install_allowed, pin_executable},
    lock_file::LockFile,
    origin::PackageOrigin,
};
use crate::settings::Settings;

/// The maximum number of concurrent installs in one run. The installer also limits the total of all runs.
const MAX_CONCURRENT_INSTALLS: usize = 4;

/// The providers that a run uses.
#[derive(Default)]
pub(crate) struct SelectedProviders {
    pub(crate) binaries: BTreeMap<Provider, Binary>,
    pub(crate) sidecars: BTreeMap<Provider, Sidecar>,
    /// The version and digest of each provider, as a plan records them.
    pub(crate) pins: Vec<ProviderPin>,
    /// The lock file entries for this selection.
    pub(crate) locks: LockFile,
    /// Protects the executables from cache eviction. Must be held while the run can start a provider.
    pub(crate) in_use: Vec<InUse>,
    pub(crate) warnings: Diags,
}

/// An installed package and its executable.
struct Executable {
    installed: Installed,
    binary: Binary,
    pin: ProviderPin,
}

impl Executable {
    async fn new(origin: &PackageOrigin, installed: Installed) -> Result<Self, Diag> {
        let (binary, pin) = pin_executable(origin, &installed).await?;
        Ok(Self {
            installed,
            binary,
            pin,
        })
    }
}

impl SelectedProviders {
    /// Copies the provider's existing lock entries into the selection.
    fn retain_entries(&mut self, origin: &PackageOrigin) {
        for (address, locked) in origin.entries() {
            self.locks.0.entry(address.clone()).or_insert(locked.clone());
        }
    }

    fn add_executable(&mut self, executable: Executable) {
        let Executable {
            installed,
            binary,
            pin,
        } = executable;
        self.binaries.insert(pin.provider.clone(), binary);
        self.pins.push(pin);
        self.in_use.extend(installed.in_use);
    }

    fn add_sidecar(&mut self, provider: Provider, sidecar: &Sidecar) {
        self.pins.push(ProviderPin {
            provider: provider.clone(),
            version: sidecar_version(sidecar),
            digest: sidecar.pin(),
        });
        self.sidecars.insert(provider, sidecar.clone());
    }
}

/// The version that a plan records. A sidecar from `TF_REATTACH_PROVIDERS` has no known version.
fn sidecar_version(sidecar: &Sidecar) -> String {
    sidecar
        .version()
        .map_or_else(|| "0.0.0".to_owned(), ToString::to_string)
}

/// Returns an error if the sidecar's declared version does not satisfy the constraints.
fn sidecar_error(provider: &Provider, sidecar: &Sidecar, constraints: &Constraints) -> Option<Diag> {
    let version = sidecar.version()?;
    if constraints.allow_provider(version) {
        return None;
    }

    let detail = format!(
        "The sidecar for {} at {sidecar} runs version {version}, but the configuration requires \
         {constraints}. Change the sidecar's version or the constraint.",
        provider.for_display()
    );
    Some(Diag::error("Failed to query available provider packages", detail))
}

/// Installs the locked or pinned version of each provider, or else the newest that the configuration allows. A provider
/// that only the state uses has no version constraints.
pub(crate) async fn select(
    settings: &Settings,
    tree: &Tree,
    sources: &Sources,
    state: &State,
    locks: &LockFile,
) -> Result<SelectedProviders, Diags> {
    let mut required = required_providers(tree, state)?;
    let locate = |provider: &Provider, error| with_declaration(tree, provider, error);
    settings.allowed_providers.check(required.keys(), locate)?;

    let mut diags = Diags::new();
    let mut selected = SelectedProviders::default();
    let origin_of =
        |provider: &Provider| PackageOrigin::new(&settings.installer, provider, tree.root().dialect, locks);

    for (provider, sidecar) in settings.sidecars.iter() {
        let Some(constraints) = required.remove(provider) else {
            continue;
        };
        // Preserve the lock entries for later runs that do not use the sidecar.
        selected.retain_entries(&origin_of(provider));
        match sidecar_error(provider, sidecar, &constraints) {
            None => selected.add_sidecar(provider.clone(), sidecar),
            Some(error) => diags.push(locate(provider, error)),
        }
    }

    let requirements = describe_constraints(tree, sources);
    let results: Vec<_> = stream::iter(required)
        .map(|(provider, constraints)| {
            let origin = origin_of(&provider);
            let requirements = requirements.get(&provider).map(Vec::as_slice).unwrap_or_default();
            async move {
                let pinned = settings.pinned_versions.get(&provider);
                let installed = install_allowed(&origin, pinned, &constraints, requirements).await;
                let installed = installed.map_err(|error| with_declaration(tree, &provider, error))?;
                let executable = Executable::new(&origin, installed).await?;
                Ok::<_, Diag>((executable, constraints, origin))
            }
        })
        .buffered(MAX_CONCURRENT_INSTALLS)
        .collect()
        .await;

    for result in results {
        let Some((executable, constraints, origin)) = diags.take(result.map_err(Diags::from)) else {
            continue;
        };
        selected.retain_entries(&origin);
        let entry = origin.updated_entry(&executable.installed, constraints.canonical());
        selected.locks.0.extend(entry);
        selected.warnings.extend(origin.warning(&executable.installed));
        selected.add_executable(executable);
    }

    if diags.has_errors() {
        return Err(diags);
    }

    selected.warnings.extend(cache_warning(&settings.installer));
    let overrides = override_warning(&settings.installer, &selected.binaries);
    selected.warnings.extend(overrides);
    Ok(selected)
}

/// The installable providers of the configuration and the state, with their constraints.
fn required_providers(tree: &Tree, state: &State) -> Result<BTreeMap<Provider, Constraints>, Diags> {
    let mut required = tree.requirements();
    for resource in state.resources.values() {
        required.entry(resource.provider.provider.clone()).or_default();
    }
    required.retain(|provider, _| !provider.is_builtin());

    if let Some(legacy) = required.keys().find(|provider| provider.is_legacy()) {
        let detail = format!(
            "The state uses the provider address {legacy}, from Terraform 0.12 or earlier. Replace it with the \
             provider's source address, for example with `ashlar state replace-provider {legacy} hashicorp/{}`.",
            legacy.name
        );
        return Err(Diag::error("Invalid legacy provider address", detail).into());
    }
    Ok(required)
}

fn cache_warning(installer: &Installer) -> Option<Diag> {
    let reason = installer.upstream_failure()?;
    let detail = format!("A request to the operator's provider cache failed: {reason}.");
    Some(Diag::warning("Provider cache unavailable", detail))
}

/// Names the development overrides among `binaries`, if there are any.
fn override_warning(installer: &Installer, binaries: &BTreeMap<Provider, Binary>) -> Option<Diag> {
    let used: Vec<String> = installer
        .overrides()
        .iter()
        .filter(|(provider, _)| binaries.contains_key(provider))
        .map(|(provider, directory)| format!("\n  {}: {}", provider.for_display(), directory.display()))
        .collect();
    if used.is_empty() {
        return None;
    }

    let detail = format!(
        "Ashlar runs local builds from dev_overrides and ignores their version constraints. Check that a \
         released provider can read the state before you remove an override.{}",
        used.concat()
    );
    Some(Diag::warning(
        "Provider development overrides are in effect",
        detail,
    ))
}

fn changed_error(planned: &ProviderPin, reason: &str) -> Diag {
    let detail = format!(
        "The plan was created with version {} of provider {}, but {reason}. Create a new plan.",
        planned.version,
        planned.provider.for_display()
    );
    Diag::error("Provider changed since the plan was made", detail)
}

/// Finds the binaries that a plan was created with. `locks` is used only to choose the registry of each provider. The
/// binaries are verified against the digests in the plan.
pub(crate) async fn select_planned(
    settings: &Settings,
    plan: &Plan,
    locks: &LockFile,
) -> Result<SelectedProviders, Diags> {
    let pins = &plan.providers;
    let providers = pins.iter().map(|pin| &pin.provider);
    settings.allowed_providers.check(providers, |_, error| error)?;

    let mut selected = SelectedProviders::default();
    let mut to_install = Vec::new();
    for planned in pins {
        match settings.sidecars.get(&planned.provider) {
            None => to_install.push(planned.clone()),
            Some(sidecar)
                if sidecar.pin() == planned.digest && sidecar_version(sidecar) == planned.version =>
            {
                selected.add_sidecar(planned.provider.clone(), sidecar);
            }
            Some(_) => return Err(changed_error(planned, "the provider's sidecar has changed").into()),
        }
    }

    let results: Vec<_> = stream::iter(to_install)
        .map(|planned| install_planned(&settings.installer, planned, plan.options.dialect, locks))
        .buffered(MAX_CONCURRENT_INSTALLS)
        .collect()
        .await;
    for result in results {
        selected.add_executable(result?);
    }
    Ok(selected)
}

/// Installs exactly the executable that created a plan.
async fn install_planned(
    installer: &Installer,
    planned: ProviderPin,
    dialect: Dialect,
    locks: &LockFile,
) -> Result<Executable, Diag> {
    let origin = PackageOrigin::new(installer, &planned.provider, dialect, locks);
    let changed = |reason| Err(changed_error(&planned, reason));

    let installed = match planned.version.parse::<Version>() {
        Ok(version) => match origin.install_unlocked(&version, &Platform::current()).await {
            Err(error) if error.is_not_found() => {
                return changed("that version is no longer available from any mirror or registry");
            }
            installed => installed?,
        },
        // Only a development override has no version number.
        Err(_) => match installer.load_override(&planned.provider).await {
            Some(installed) => installed?,
            None => return changed("its dev_overrides entry has been removed"),
        },
    };

    let executable = Executable::new(&origin, installed).await?;
    if executable.pin.digest != planned.digest {
        return changed("the provider's executable has changed");
    }
    Ok(executable)
}
