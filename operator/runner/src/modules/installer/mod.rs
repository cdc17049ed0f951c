//! Installs remote modules for the CLI.
//!
//! A *package* is the download that contains a module. Its *pin* records the version and digest that were selected for
//! a module call.
//!
//! A package is copied to `.terraform/modules/CALL`, where functions and providers read its files. The configuration
//! itself is read from the download cache, so it matches the pin even if the copy is edited.
//!
//! If `terraform init` has already installed a module, the installer can *adopt* it instead: the module is then read in
//! place, and never downloaded or modified.

mod copy;
mod manifest;

use std::{
    collections::BTreeMap,
    fmt, io,
    path::Path,
    sync::{Arc, OnceLock},
};

use ashlar_addr::{Module, Version};
use ashlar_config::{
    ModuleRequest, ResolvedModule,
    source::{ModuleSource, clean},
};
use ashlar_diag::Diags;
use ashlar_plan::PackagePin;
use ashlar_sources::{Content, FetchError, Fetcher, Keyring, ModuleError, Pin, package_name};
use ashlar_value::Dialect;
use parking_lot::Mutex;

use super::read::call_error;
use super::remote::{
    DEFAULT_DIRECTORY, Pins, RemoteModules, ResolveError, StoredPins, call_key, read_module,
};

/// Called before a download, with the package's name and version and the module call.
type DownloadListener = dyn Fn(&str, Option<&Version>, &str) + Send + Sync;

/// Downloads and installs module packages, and records their pins. Clones share their state.
#[derive(Clone)]
pub struct ModuleInstaller {
    inner: Arc<Inner>,
    /// Whether modules that `terraform init` installed are used in place.
    adopts: bool,
}

/// Creates the download client and loads its credentials.
type Connect = dyn Fn() -> Result<(Fetcher, Keyring), FetchError> + Send + Sync;

struct Inner {
    connect: Box<Connect>,
    client: OnceLock<Result<(Fetcher, Keyring), FetchError>>,
    /// The pins that earlier runs recorded.
    stored: Pins,
    on_download: Box<DownloadListener>,
    modules: Mutex<RemoteModules>,
}

impl fmt::Debug for ModuleInstaller {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ModuleInstaller")
            .field("stored", &self.inner.stored)
            .finish_non_exhaustive()
    }
}

impl ModuleInstaller {
    /// Creates an installer. It uses a `stored` pin as long as the pin satisfies the source and version of its module
    /// call. `connect` is called at most once, when the first package is needed.
    pub fn new(
        connect: impl Fn() -> Result<(Fetcher, Keyring), FetchError> + Send + Sync + 'static,
        stored: Pins,
        on_download: impl Fn(&str, Option<&Version>, &str) + Send + Sync + 'static,
    ) -> Self {
        Self::in_directory(DEFAULT_DIRECTORY, connect, stored, on_download)
    }

    /// Like [`ModuleInstaller::new`], for the `modules` directory of a data directory other than `.terraform`. The path is normalized,
    /// and either absolute or relative to the root module. It becomes the start of `path.module`.
    pub fn in_directory(
        directory: &str,
        connect: impl Fn() -> Result<(Fetcher, Keyring), FetchError> + Send + Sync + 'static,
        stored: Pins,
        on_download: impl Fn(&str, Option<&Version>, &str) + Send + Sync + 'static,
    ) -> Self {
        let mut modules = RemoteModules::new(StoredPins::ByCall(stored.clone()));
        modules.directory = directory.to_owned();
        let inner = Arc::new(Inner {
            connect: Box::new(connect),
            client: OnceLock::new(),
            stored,
            on_download: Box::new(on_download),
            modules: Mutex::new(modules),
        });
        Self { inner, adopts: false }
    }

    /// Adopts each module that `terraform init` installed for the same source and an allowed version, even if the call
    /// has a pin.
    #[must_use]
    pub fn adopting_installed(self) -> Self {
        Self { adopts: true, ..self }
    }

    /// The pins of the packages that have been installed so far.
    pub fn pins(&self) -> Pins {
        self.inner.modules.lock().pins_by_call()
    }

    pub(super) fn plan_pins(&self) -> BTreeMap<Module, PackagePin> {
        self.inner.modules.lock().plan_pins()
    }

    /// Finds a remote module, or a local one inside a downloaded package. Returns `None` for other local modules.
    /// Blocks during a download, which requires a multi-threaded runtime.
    pub(super) fn find(
        &self,
        request: &ModuleRequest<'_>,
        root: &Path,
        dialect: Dialect,
    ) -> Option<Result<ResolvedModule, Diags>> {
        let mut modules = self.inner.modules.lock();
        if let ModuleSource::Local(path) = request.source {
            let result = modules.find_local(request, path, dialect)?;
            return Some(result.map_err(|error| match error {
                ResolveError::Source(diags) => diags,
                ResolveError::Unpack(error) => call_error(request, "Unreadable module directory", error.text),
            }));
        }

        let installed = root.join(&modules.directory);
        if let Some(record) = self.find_adoptable(&modules, request, &installed) {
            let package_path = modules.install_directory(request.path);
            let module_path = clean(&format!("{package_path}/{}", record.subdirectory));
            modules.add_adopted(request, record.version);
            let directory = root.join(&module_path);
            return Some(read_module(&directory, &module_path, dialect, request));
        }

        let package = self.install(&modules, request, &installed);
        Some(package.and_then(|(content, pin)| modules.add(request, content, pin, dialect)))
    }

    /// Returns the module that Terraform installed for this call, if it is to be adopted. A module that is identical to the
    /// pinned package is not adopted.
    fn find_adoptable(
        &self,
        modules: &RemoteModules,
        request: &ModuleRequest<'_>,
        installed: &Path,
    ) -> Option<manifest::Record> {
        if !self.adopts {
            return None;
        }

        let call = call_key(request.path);
        let record = manifest::find(installed, &call, request)?;

        // An adopted module has no digest in the plan. If the directory is really a copy of the pinned package, install
        // it as usual, so that the plan records a digest. The directory is such a copy if:
        // - the pin names the same source and version,
        // - the directory and the download both have the pin's digest, and
        // - the files are unmodified.
        if let Some(pin) = self.inner.stored.get(&call)
            && pin.source == package_name(request.source)
            && pin.version == record.version
            && copy::installed_digest(installed, &call).as_ref() == Some(&pin.digest)
            && let Ok((content, _)) = self.download(modules, request)
            && content.digest == pin.digest
            && copy::contains_package(&installed.join(&call), &content.folder).unwrap_or(false)
        {
            return None;
        }
        Some(record)
    }

    /// Downloads a call's package and copies it below `installed`.
    fn install(
        &self,
        modules: &RemoteModules,
        request: &ModuleRequest<'_>,
        installed: &Path,
    ) -> Result<(Content, Pin), Diags> {
        let call = call_key(request.path);
        let (content, pin) = self.download(modules, request).map_err(|error| {
            let detail = format!("{} (required by module {call:?})", error.fault.text);
            call_error(request, error.summary.text(), detail)
        })?;

        let write_error = |error: io::Error| {
            let directory = modules.install_directory(request.path);
            let detail = format!("Cannot install module {call:?} in {directory}: {error}.");
            call_error(request, "Failed to download module", detail)
        };
        let has_changed = copy::install(&content, installed, &call).map_err(write_error)?;
        if has_changed {
            manifest::remove_call(installed, &call).map_err(write_error)?;
        }

        // Fail before the pin is recorded, so that the next run can find the directory in a newer revision.
        if !content.folder.join(&pin.folder).is_dir() {
            let detail = format!(
                "The package {} has no directory {:?}. Check the path after \"//\" in the source of module \
                 {call:?}.",
                pin.source, pin.folder
            );
            return Err(call_error(request, "Unreadable module subdirectory", detail));
        }
        Ok((content, pin))
    }

    fn download(
        &self,
        modules: &RemoteModules,
        request: &ModuleRequest<'_>,
    ) -> Result<(Content, Pin), ModuleError> {
        let inner = &*self.inner;
        let call = call_key(request.path);
        let notify = |package: &str, version: Option<&Version>| (inner.on_download)(package, version, &call);

        let client = inner.client.get_or_init(&inner.connect).as_ref();
        let (fetcher, keyring) = client.map_err(FetchError::clone)?;
        let download = modules.download(request, fetcher, keyring, &notify);
        tokio::task::block_in_place(|| tokio::runtime::Handle::current().block_on(download))
    }
}

#[cfg(test)]
mod tests;
