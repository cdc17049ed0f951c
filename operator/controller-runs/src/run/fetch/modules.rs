//! Finds the child modules of a Workspace. [`RemoteModules`], which the CLI also uses, resolves the remote ones.
//!
//! This module adds the deadline and the package limit, and mounts each package in the bundle instead of copying it.
//!
//! The *bundle* is the set of files that a run receives, and a *package* is one download. A [`Mount`] records where a
//! package in the source cache appears in the bundle. A *pin* records the revision that a module's source resolved to,
//! so that later loads use the same one. `load` passes a [`ModuleLoader`] to the configuration loader, which calls it
//! for each `module` block.

use std::{collections::BTreeMap, io, sync::Arc};

use ashlar_addr::Module;
use ashlar_api::ModulePin;
use ashlar_config::{
    ModuleRequest, ModuleResolver, ResolvedModule,
    source::{ModuleSource, clean},
};
use ashlar_controller_model::{
    reporting::message::format_errors,
    sources::{
        bundle::{Bundle, engine_dialect},
        path::escapes,
        source::FetchRequest,
    },
};
use ashlar_diag::{Diag, Diags};
use ashlar_funcs::FunctionContext;
use ashlar_runner::{RemoteModules, ResolveError, StoredPins, read_config_files};
use ashlar_sources::{Content, Keyring, Pin};
use ashlar_value::Dialect;
use serde_json::json;
use tokio::{
    runtime::Handle,
    time::{Instant, timeout_at},
};

use super::{
    collect::Mount,
    download::RootPackage,
    error::{FetchError, MAX_PACKAGES},
    extra_files::overlay,
    files::EarlyFiles,
    footprint::Reads,
    shared::SharedFetcher,
};

pub(super) struct ModuleLoader<'a> {
    root: &'a RootPackage,
    request: &'a FetchRequest,
    dialect: Dialect,
    keyring: Keyring,
    fetcher: SharedFetcher,
    deadline: Instant,
    pub(super) remote: RemoteModules,
    /// The files that are not in the source cache, such as those of an inline source.
    in_memory: Arc<Bundle>,
    /// The directory of each child module, relative to the root module. Unlike the loaded module tree, this map
    /// includes the modules that have errors.
    pub(super) directories: BTreeMap<Module, Arc<str>>,
    pub(super) mounts: Vec<Mount>,
    /// The paths that were read in the package of the root module.
    pub(super) reads: Reads,
    pub(super) pins: Vec<ModulePin>,
    /// The first download error. Nothing is loaded after it.
    pub(super) error: Option<FetchError>,
}

impl<'a> ModuleLoader<'a> {
    pub(super) fn new(
        root: &'a RootPackage,
        in_memory: Arc<Bundle>,
        request: &'a FetchRequest,
        fetcher: SharedFetcher,
        deadline: Instant,
    ) -> Result<Self, FetchError> {
        let reads = Reads::default();
        let mounts = match root {
            RootPackage::Inline(_) => Vec::new(),
            RootPackage::Cached(content) => vec![Mount {
                path: ".".to_owned(),
                content: content.folder.clone(),
                is_complete: fetcher.known().is_complete(content),
                reads: reads.clone(),
            }],
        };
        let stored = StoredPins::Shared {
            pins: request.pins.iter().cloned().map(from_status).collect(),
            are_trusted: !request.has_untrusted_pins,
        };
        Ok(Self {
            root,
            request,
            dialect: engine_dialect(request.dialect),
            keyring: request.module_keyring()?,
            fetcher,
            deadline,
            remote: RemoteModules::new(stored),
            in_memory,
            directories: BTreeMap::new(),
            mounts,
            reads,
            pins: Vec::new(),
            error: None,
        })
    }

    /// Reads a local module of the Workspace's own source.
    fn find_in_source(&self, call: &ModuleRequest<'_>, source: &str) -> Result<ResolvedModule, Diags> {
        let module_path = clean(&format!("{}/{source}", call.from));
        let directory = self.bundle_path(&module_path);
        if escapes(&directory) {
            let detail = format!(
                "The source {source:?} of {} is outside the calling module's package.",
                call.path
            );
            return Err(Diag::error("Local module path escapes module package", detail)
                .at(call.span)
                .into());
        }

        let in_memory = self
            .in_memory
            .module_files(&directory, &module_path, self.dialect);
        let files = match self.root {
            RootPackage::Cached(content) => {
                match read_config_files(&content.folder.join(directory), &module_path, self.dialect) {
                    Err(error) if error.kind() == io::ErrorKind::NotFound && !in_memory.is_empty() => {
                        Ok(in_memory)
                    }
                    cached => cached.map(|files| overlay(files, in_memory)),
                }
            }
            RootPackage::Inline(_) if in_memory.is_empty() => {
                Err(io::Error::other("it has no configuration files"))
            }
            RootPackage::Inline(_) => Ok(in_memory),
        };
        let files = files.map_err(|error| {
            let detail = format!(
                "Failed to read directory {module_path:?} of {}: {error}.",
                call.path
            );
            Diag::error("Unreadable module directory", detail).at(call.span)
        })?;
        Ok(ResolvedModule {
            folder: module_path.into(),
            files,
        })
    }

    /// Downloads a remote module, mounts its package and records its pin.
    fn find_remote(&mut self, call: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let (content, pin) = self.download(call).map_err(|error| self.fail(error))?;
        self.mounts.push(Mount {
            path: self.bundle_path(&self.remote.install_directory(call.path)),
            content: content.folder.clone(),
            is_complete: self.fetcher.known().is_complete(&content),
            reads: Reads::default(),
        });

        let for_status = to_status(pin.clone());
        if !self.pins.contains(&for_status) {
            self.pins.push(for_status);
        }
        if self.pins.len() > MAX_PACKAGES {
            self.error = Some(FetchError::TooManyPackages);
        }

        // An unreadable module fails the fetch. If the error were left to the plan, the plan would only find that the
        // module has no directory, and could not report the cause.
        self.remote
            .add(call, content, pin, self.dialect)
            .map_err(|diags| {
                self.fail(FetchError::Module {
                    module: call.path.to_string(),
                    summary: "Failed to read the downloaded module",
                    detail: format_errors(&diags),
                })
            })
    }

    /// Blocks until the package is in the cache.
    fn download(&self, call: &ModuleRequest<'_>) -> Result<(Content, Pin), FetchError> {
        let request = self.request;
        let package = ashlar_sources::package_name(call.source);
        if request.allows_only_pins && request.pins.iter().all(|pin| pin.source != package) {
            return Err(FetchError::NotPinned(call.path.to_string()));
        }

        let download = self
            .remote
            .download(call, &self.fetcher, &self.keyring, &|_, _| {});
        let pins = [&self.pins, &request.pins].map(|pins| {
            pins.iter()
                .filter(|pin| pin.source == package)
                .collect::<Vec<_>>()
        });
        let download = self
            .fetcher
            .share_module(request, (call, json!(pins)), Box::pin(download));

        Handle::current()
            .block_on(async { timeout_at(self.deadline, download).await })
            .map_err(|_| FetchError::Timeout(call.path.to_string()))?
            .map_err(|error| FetchError::Module {
                module: call.path.to_string(),
                summary: error.summary.text(),
                detail: error.fault.text,
            })
    }

    /// Records an error that fails the whole fetch. A diagnostic that does not pass through here does not fail the
    /// fetch, and the plan reports it later.
    fn fail(&mut self, error: FetchError) -> Diags {
        let diag = Diag::error("Failed to download module", error.to_string());
        self.error = Some(error);
        diag.into()
    }

    /// Converts a path that is relative to the root module into one that is relative to the source.
    fn bundle_path(&self, module_path: &str) -> String {
        clean(&format!("{}/{module_path}", self.request.path))
    }

    fn resolve(&mut self, call: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let ModuleSource::Local(source) = call.source else {
            return self.find_remote(call);
        };
        match self.remote.find_local(call, source, self.dialect) {
            None => self.find_in_source(call, source),
            Some(Ok(module)) => Ok(module),
            Some(Err(ResolveError::Source(diags))) => Err(diags),
            Some(Err(ResolveError::Unpack(error))) => Err(self.fail(error.into())),
        }
    }
}

impl ModuleResolver for ModuleLoader<'_> {
    fn files(&self) -> Option<Arc<dyn FunctionContext>> {
        let in_memory = Some(self.in_memory.clone());
        Some(Arc::new(EarlyFiles::new(
            &self.request.path,
            in_memory,
            self.mounts.clone(),
        )))
    }

    fn find(&mut self, call: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        // After a download error, skip the remaining modules without a diagnostic. The fetch fails with that error.
        if self.error.is_some() {
            return Err(Diags::new());
        }
        let module = self.resolve(call)?;
        self.directories.insert(call.path.clone(), module.folder.clone());
        Ok(module)
    }
}

fn from_status(pin: ModulePin) -> Pin {
    Pin {
        source: pin.source,
        version: pin.version,
        revision: pin.revision,
        digest: pin.digest,
        folder: String::new(),
        package_folder: pin.package_folder.unwrap_or_default(),
    }
}

fn to_status(pin: Pin) -> ModulePin {
    ModulePin {
        source: pin.source,
        version: pin.version,
        revision: pin.revision,
        digest: pin.digest,
        package_folder: (!pin.package_folder.is_empty()).then_some(pin.package_folder),
    }
}

#[cfg(test)]
mod tests {
    use ashlar_config::load;
    use ashlar_diag::Sources;
    use ashlar_sources::{EgressPolicy, Fetcher, Limits};

    use super::*;
    use ashlar_controller_model::sources::bundle::Bundle;

    /// Returns the directory of each child module, and the diagnostics.
    fn check(files: &[(&str, &str)]) -> (Vec<String>, String) {
        let texts = files
            .iter()
            .map(|(path, text)| ((*path).to_owned(), (*text).to_owned()));
        let bundle = Arc::new(Bundle::of_texts(texts.collect()));
        let (root, request) = (
            RootPackage::Inline(bundle.clone()),
            FetchRequest::inline(bundle.clone()),
        );
        let cache = tempfile::tempdir().unwrap();
        let fetcher = Fetcher::new(
            cache.path().to_owned(),
            Limits::default(),
            EgressPolicy::restricted(Vec::new()),
        );
        let mut loader = ModuleLoader::new(
            &root,
            bundle.clone(),
            &request,
            fetcher.unwrap().into(),
            Instant::now(),
        )
        .unwrap();
        let mut sources = Sources::new();
        let files = bundle.root_files(Dialect::Terraform);
        let (tree, diags) = load(
            files,
            Dialect::Terraform,
            &Default::default(),
            &mut loader,
            &mut sources,
        );
        let called = tree.members.iter().filter(|(path, _)| !path.is_root());
        let called = called.map(|(path, member)| format!("{path} {}", member.folder));
        (called.collect(), diags.to_string())
    }

    #[test]
    fn nothing_is_downloaded_after_a_failure() {
        let runtime = tokio::runtime::Runtime::new().unwrap();
        let _inside = runtime.enter();
        let call =
            |name: &str| format!("module \"{name}\" {{\n  source = \"https://127.0.0.1:1/{name}.zip\"\n}}\n");
        let (called, errors) = check(&[("main.tf", &(call("a") + &call("b") + &call("c")))]);
        assert!(called.is_empty());
        assert_eq!(errors.lines().count(), 1, "{errors}");
    }

    #[test]
    fn local_modules_stay_inside_the_callers_package() {
        let call = |source: &str| format!("module \"a\" {{\n  source = \"{source}\"\n}}\n");
        let (called, errors) = check(&[
            ("main.tf", &call("./m")),
            ("m/main.tf", &call("../n")),
            ("n/main.tf", ""),
        ]);
        assert_eq!(called, ["module.a m", "module.a.module.a n"], "{errors}");
        for outside in ["../m", "./m/../../n", "../../../etc"] {
            let (called, errors) = check(&[("main.tf", &call(outside)), ("m/main.tf", "")]);
            assert!(called.is_empty(), "{outside}");
            assert!(errors.contains("escapes module package"), "{outside}: {errors}");
        }
    }
}
