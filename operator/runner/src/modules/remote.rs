//! Resolves remote modules, and the local modules inside their packages, for both the CLI and the operator.
//!
//! `path.module` is where Terraform would install the module, below `.terraform/modules/CALL`. The user of this
//! resolver makes the package's files available there: the CLI copies them, and the operator adds them to the run's
//! bundle of files.
//!
//! A *package* is the download of a remote source, and can contain several modules. A *pin* records which revision of
//! it a run used. An *adopted* package is one that `terraform init` installed, and that the CLI reads in place.

use std::{collections::BTreeMap, path::Path};

use ashlar_addr::Module;
use ashlar_config::{ModuleRequest, ResolvedModule, source::clean};
use ashlar_diag::Diags;
use ashlar_plan::PackagePin;
use ashlar_sources::{
    Content, DownloadCallback, FetchError, Fetcher, Keyring, ModuleError, Pin, check_unpacked, package_name,
};
use ashlar_value::Dialect;

use super::read::{call_error, check_dialect, read_config_files};

pub(super) const DEFAULT_DIRECTORY: &str = ".terraform/modules";

/// The pinned package of each module call. A key is the call's path, joined with dots.
pub type Pins = BTreeMap<String, Pin>;

/// The pins that earlier runs recorded. A pin applies only while it satisfies the call's source and version.
pub enum StoredPins {
    /// One pin for each call, as the CLI stores them. They take precedence over packages that this run resolved.
    ByCall(Pins),
    /// Pins for any call, as in a Workspace's status. Packages that this run resolved take precedence.
    Shared {
        /// The pins, in order of precedence.
        pins: Vec<Pin>,
        /// Whether the pins are authenticated, so that their digests may select content from the cache.
        are_trusted: bool,
    },
}

/// Why a module inside a package could not be loaded.
pub enum ResolveError {
    /// An entry in the module's directory could not be unpacked.
    Unpack(FetchError),
    /// The source leaves the package, or its directory is unreadable.
    Source(Diags),
}

/// Selects, downloads and records the packages of one configuration.
pub struct RemoteModules {
    /// The parent of the installation directories.
    pub(super) directory: String,
    stored: StoredPins,
    /// The distinct pins of this run, in the order of their first use.
    resolved: Vec<Pin>,
    /// The package of each call. Holding a package's content protects it from cache eviction.
    downloaded: BTreeMap<Module, (Content, Pin)>,
    /// Packages that `terraform init` installed, which are read in place.
    adopted: BTreeMap<Module, PackagePin>,
}

impl RemoteModules {
    /// Creates a resolver that has no packages yet.
    pub fn new(stored: StoredPins) -> Self {
        Self {
            directory: DEFAULT_DIRECTORY.to_owned(),
            stored,
            resolved: Vec::new(),
            downloaded: BTreeMap::new(),
            adopted: BTreeMap::new(),
        }
    }

    /// The directory in which the configuration expects the package of `call`.
    pub fn install_directory(&self, call: &Module) -> String {
        format!("{}/{}", self.directory, call_key(call))
    }

    /// Returns a call's package from the cache, or downloads it. Pass the result to [`Self::add`].
    pub async fn download(
        &self,
        request: &ModuleRequest<'_>,
        fetcher: &Fetcher,
        keyring: &Keyring,
        on_download: DownloadCallback<'_>,
    ) -> Result<(Content, Pin), ModuleError> {
        let source = request.source;
        let version = request.version;
        let pin = self.select_pin(request);

        // `Fetcher::module` may return cached content that has the pin's digest. That is not safe for an untrusted pin,
        // so such a pin goes to `Fetcher::download_module`, which does not look the digest up.
        if pin.is_none_or(|pin| self.is_trusted(pin)) {
            fetcher.module(source, version, keyring, pin, on_download).await
        } else {
            fetcher
                .download_module(source, version, keyring, pin, on_download)
                .await
        }
    }

    /// Returns the first pin that satisfies the call's source and version. The pins of this run are among the candidates, so
    /// that calls of the same source get the same revision. [`StoredPins`] describes the order.
    fn select_pin(&self, request: &ModuleRequest<'_>) -> Option<&Pin> {
        let (own, shared) = match &self.stored {
            StoredPins::ByCall(pins) => (pins.get(&call_key(request.path)), &[][..]),
            StoredPins::Shared { pins, .. } => (None, &pins[..]),
        };
        let source = package_name(request.source);
        let mut candidates = own.into_iter().chain(&self.resolved).chain(shared);
        candidates.find(|pin| pin.source == source && allows_version(request, pin.version.as_deref()))
    }

    /// Whether the pin's digest may select content from the cache.
    ///
    /// Tenants share the cache, so a forged digest could select another tenant's package. An unauthenticated pin is
    /// therefore trusted only after this run has downloaded the same content with its own credentials.
    fn is_trusted(&self, pin: &Pin) -> bool {
        match self.stored {
            StoredPins::Shared { are_trusted, .. } => {
                are_trusted || self.resolved.iter().any(|resolved| resolved.digest == pin.digest)
            }
            StoredPins::ByCall(_) => true,
        }
    }

    /// Records a call's package, and reads the called module from the cache.
    pub fn add(
        &mut self,
        request: &ModuleRequest<'_>,
        content: Content,
        pin: Pin,
        dialect: Dialect,
    ) -> Result<ResolvedModule, Diags> {
        let package_path = self.install_directory(request.path);
        let module_path = match &*pin.folder {
            "" => package_path,
            subdirectory => format!("{package_path}/{subdirectory}"),
        };
        let module = read_module(&content.folder.join(&pin.folder), &module_path, dialect, request);

        if !self.resolved.contains(&pin) {
            self.resolved.push(pin.clone());
        }
        self.downloaded.insert(request.path.clone(), (content, pin));
        module
    }

    /// Records a package that `terraform init` installed. Its pin has no digest. The plan still covers the package's
    /// configuration and the files that functions read, as it does for a local module.
    pub(super) fn add_adopted(&mut self, request: &ModuleRequest<'_>, version: Option<String>) {
        let pin = PackagePin {
            source: package_name(request.source),
            version,
            revision: String::new(),
            digest: String::new(),
        };
        self.adopted.insert(request.path.clone(), pin);
    }

    /// Reads a module with the local source `path` from the package of the calling module. The path must not leave that
    /// package.
    ///
    /// Returns `None` if the calling module is not part of a downloaded package. The module must then be read from
    /// disk.
    pub fn find_local(
        &self,
        request: &ModuleRequest<'_>,
        path: &str,
        dialect: Dialect,
    ) -> Option<Result<ResolvedModule, ResolveError>> {
        let (name, callers) = request.path.0.split_last()?;
        // The package is that of the nearest ancestor with a remote source.
        let mut ancestors = (1..=callers.len()).rev().map(|end| Module(callers[..end].into()));
        let owner =
            ancestors.find(|call| self.downloaded.contains_key(call) || self.adopted.contains_key(call))?;

        let package_path = self.install_directory(&owner);
        let module_path = clean(&format!("{}/{path}", request.from));
        let subdirectory = Path::new(&module_path).strip_prefix(&package_path).ok();
        // The path escapes if the caller is inside the package and the module is not. The caller itself can be outside, if
        // a symbolic link in an adopted package led there.
        if subdirectory.is_none() && Path::new(request.from).starts_with(&package_path) {
            let detail = format!(
                "The source path {path:?} of module {name:?} is outside the package that contains module \
                 {:?}. Use a path inside the package, or a remote module address.",
                callers.join(".")
            );
            let error = call_error(request, "Local module path escapes module package", detail);
            return Some(Err(ResolveError::Source(error)));
        }

        // An adopted package is not in the cache.
        let (content, _) = self.downloaded.get(&owner)?;
        let cached = content.folder.join(subdirectory?);
        Some(match check_unpacked(&cached) {
            Ok(()) => read_module(&cached, &module_path, dialect, request).map_err(ResolveError::Source),
            Err(error) => Err(ResolveError::Unpack(error)),
        })
    }

    pub(super) fn pins_by_call(&self) -> Pins {
        let calls = self.downloaded.iter();
        calls
            .map(|(call, (_, pin))| (call_key(call), pin.clone()))
            .collect()
    }

    /// The package of each call, as a plan records it.
    pub fn plan_pins(&self) -> BTreeMap<Module, PackagePin> {
        let mut pins = self.adopted.clone();
        for (call, (_, pin)) in &self.downloaded {
            let plan_pin = PackagePin {
                source: pin.source.clone(),
                version: pin.version.clone(),
                revision: pin.revision.clone(),
                digest: pin.digest.clone(),
            };
            pins.insert(call.clone(), plan_pin);
        }
        pins
    }
}

/// A call's path in the format of Terraform's `modules.json` and installation directories.
pub(super) fn call_key(call: &Module) -> String {
    call.0.join(".")
}

/// Whether a package's version satisfies the call's constraints. Only registry packages have a version.
pub(super) fn allows_version(request: &ModuleRequest<'_>, version: Option<&str>) -> bool {
    version.is_none_or(|text| text.parse().is_ok_and(|version| request.version.allow(&version)))
}

/// Reads the module at `path`, whose `path.module` is `module_path`.
pub(super) fn read_module(
    path: &Path,
    module_path: &str,
    dialect: Dialect,
    request: &ModuleRequest<'_>,
) -> Result<ResolvedModule, Diags> {
    let files = read_config_files(path, module_path, dialect).map_err(|error| {
        let detail = format!(
            "Cannot read the source directory {module_path:?} of {}: {error}.",
            request.path
        );
        call_error(request, "Unreadable module directory", detail)
    })?;
    check_dialect(path, &files, request)?;
    Ok(ResolvedModule {
        folder: module_path.into(),
        files,
    })
}

#[cfg(test)]
mod tests;
