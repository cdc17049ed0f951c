//! Downloads the package of a module call, and creates or verifies its pin.
//!
//! A [`Pin`] records the version, revision and digest that a source resolved to. Later downloads use it to get the same
//! files, or to fail if the source has changed. A *package* is the whole repository or archive, of which the module can
//! be a subdirectory.

use ashlar_addr::{Constraints, Version};
use ashlar_config::source::{ModuleSource, RegistryModule, RemotePackage};

use super::Fetcher;
use crate::{
    auth::Keyring,
    cache::Content,
    error::FetchError,
    git::refs::parse_commit_id,
    module::{
        error::{ModuleError, ModuleErrorKind},
        package::{PackageFetch, has_scheme},
        pin::{Pin, package_name},
        registry::ModuleRegistry,
        subdir::expand_subdir,
    },
    tree::omitted::check_unpacked,
};

/// Called before a download with the [`package_name`] and, for a registry module, its version.
pub type DownloadCallback<'a> = &'a (dyn Fn(&str, Option<&Version>) + Send + Sync);

impl Fetcher {
    /// Returns the package of a module and its pin. Passing the pin to a later call yields the same content or an
    /// error. A pin is ignored if it is for another source, or if the `version` constraints exclude its version.
    ///
    /// `pin` must come from trusted storage, because its digest selects cached content without an access check. The
    /// module is in the subdirectory [`Pin::folder`], which may not exist.
    pub async fn module(
        &self,
        source: &ModuleSource,
        version: &Constraints,
        credentials: &Keyring,
        pin: Option<&Pin>,
        on_download: DownloadCallback<'_>,
    ) -> Result<(Content, Pin), ModuleError> {
        if let Some(pin) = pin.filter(|pin| pin_applies(pin, source, version))
            && let Some(content) = self.cache.find(&pin.digest, &pin.revision)?
        {
            let mut pin = pin.clone();
            pin.folder = module_subdir(source, &pin.package_folder, &content)?;
            return Ok((content, pin));
        }
        self.download_module(source, version, credentials, pin, on_download)
            .await
    }

    /// Like [`Self::module`], but never selects cached content by the pin's digest, so the pin need not be trusted.
    pub async fn download_module(
        &self,
        source: &ModuleSource,
        version: &Constraints,
        credentials: &Keyring,
        pin: Option<&Pin>,
        on_download: DownloadCallback<'_>,
    ) -> Result<(Content, Pin), ModuleError> {
        let name = package_name(source);
        let pin = pin.filter(|pin| pin_applies(pin, source, version));
        // Git fetches the pinned commit. For other sources, only the digest comparison below detects a change.
        let commit = pin
            .map(|pin| &*pin.revision)
            .filter(|text| parse_commit_id(text).is_some());
        let mut package = PackageFetch::new(self.context(), credentials, commit, self.git);

        let (content, version, package_folder) = match source {
            ModuleSource::Local(path) => {
                return Err(FetchError::invalid(format!(
                    "{path} is a local module path and cannot be downloaded."
                ))
                .into());
            }
            ModuleSource::Remote(remote) => {
                on_download(&name, None);
                (package.fetch(remote).await?, None, String::new())
            }
            ModuleSource::Registry(module) => {
                let module = &RegistryModule {
                    host: self.public_registry.resolve(&module.host, credentials).into(),
                    ..module.clone()
                };
                let registry = ModuleRegistry::discover(&package.context, credentials, &module.host).await?;
                let selected = match pin.and_then(pinned_version) {
                    Some(version) => version,
                    None => registry.select_version(module, version).await?,
                };

                on_download(&name, Some(&selected));
                let remote = registry.locate(module, &selected).await?;
                let content = package.fetch(&remote).await?;
                (content, Some(selected), remote.folder.to_string())
            }
        };

        if let Some(pin) = pin
            && pin.digest != content.digest
        {
            let version = version.map_or(String::new(), |version| format!(" {version}"));
            return Err(FetchError::changed(format!(
                "The content of {name}{version} changed after it was pinned: found {}, expected {}. Its \
                 tag was moved or its archive was replaced. To accept the change, use --upgrade in the \
                 CLI, or set the Workspace annotation ashlar.dev/upgradeModules to a new value.",
                content.digest, pin.digest
            ))
            .into());
        }

        let pin = Pin {
            source: name,
            version: version.map(|version| version.to_string()),
            revision: content.revision.clone(),
            digest: content.digest.clone(),
            folder: module_subdir(source, &package_folder, &content)?,
            package_folder,
        };
        Ok((content, pin))
    }
}

/// The module's directory in its package. `prefix` is the directory that a registry returned with the package.
fn module_subdir(source: &ModuleSource, prefix: &str, content: &Content) -> Result<String, ModuleError> {
    let subdir = match source {
        ModuleSource::Local(_) => "",
        ModuleSource::Registry(RegistryModule { folder, .. })
        | ModuleSource::Remote(RemotePackage { folder, .. }) => folder,
    };
    let dir = format!("{prefix}/{subdir}");
    let dir = expand_subdir(&content.folder, &dir)
        .map_err(|error| ModuleError::new(ModuleErrorKind::NoFolder, error))?;
    check_unpacked(&content.folder.join(&dir))?;
    Ok(dir)
}

fn pinned_version(pin: &Pin) -> Option<Version> {
    pin.version.as_deref()?.parse().ok()
}

/// Whether `pin` is for this source, and its version is still allowed.
fn pin_applies(pin: &Pin, source: &ModuleSource, constraints: &Constraints) -> bool {
    // A pin never applies to a plain `file://` source, so edits to its files take effect. Terraform has the same
    // behavior, because it creates a symbolic link to such a directory.
    if let ModuleSource::Remote(package) = source
        && has_scheme(package, "file")
        && package.getter.as_deref().is_none_or(|getter| getter == "file")
    {
        return false;
    }

    let is_allowed = pinned_version(pin).is_some_and(|version| constraints.allow(&version));
    pin.source == package_name(source) && (pin.version.is_none() || is_allowed)
}
