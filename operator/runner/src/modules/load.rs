//! Loads a module tree with the resolver that suits the run.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::Arc,
};

use ashlar_addr::Module;
use ashlar_config::{
    Files, Input, LoadOptions, ModuleRequest, ModuleResolver, ResolvedModule, Tree, VersionCheck,
    check_supported_features, load_with,
};
use ashlar_diag::{Diags, Sources};
use ashlar_funcs::FunctionContext;
use ashlar_plan::PackagePin;
use ashlar_value::Dialect;

use super::{
    directory::DirectoryResolver,
    in_memory::{InMemoryResolver, LocalPlanResolver, ModuleLocations},
    installer::ModuleInstaller,
};
use crate::{
    filesystem::{RunFiles, RunMode},
    limits::with_evaluation_limits,
};

/// Where a run finds its child modules.
#[derive(Clone, Debug, Default)]
pub enum Modules {
    /// In local directories only. Calling a remote module is an error.
    #[default]
    Beside,
    /// In local directories, and in the packages that this installer downloads.
    Fetched(ModuleInstaller),
    /// Among the request's files, at the locations that a plan or a fetch recorded.
    Kept(ModuleLocations),
}

impl Modules {
    /// The package of each remote module. Call this after loading the configuration.
    pub(crate) fn packages(&self) -> BTreeMap<Module, PackagePin> {
        match self {
            Self::Fetched(packages) => packages.plan_pins(),
            Self::Kept(locations) => locations.packages.clone(),
            Self::Beside => BTreeMap::new(),
        }
    }

    pub(crate) fn resolver<'a>(
        &'a self,
        root: &RootModule<'a>,
        directory: &Path,
        mode: &RunMode,
    ) -> Box<dyn ModuleResolver + 'a> {
        let on_disk = |packages| DirectoryResolver {
            root: directory.to_owned(),
            dialect: root.dialect,
            confines: mode.source_root().map(Path::to_owned),
            packages,
        };
        let in_memory = |locations| InMemoryResolver {
            files: root.files,
            laid: Some(locations),
            caps: Some(Arc::new(RunFiles::new(directory, mode))),
            dialect: root.dialect,
        };

        match (self, mode) {
            (Self::Beside, _) => Box::new(on_disk(None)),
            (Self::Fetched(installer), _) => Box::new(on_disk(Some(installer.clone()))),
            (Self::Kept(locations), RunMode::Local) => Box::new(LocalPlanResolver(in_memory(locations))),
            (Self::Kept(locations), RunMode::Confined { .. }) => Box::new(in_memory(locations)),
        }
    }
}

/// A root module that has not been parsed yet.
pub(crate) struct RootModule<'a> {
    /// Names and contents. A file whose name contains a slash belongs to a child module.
    files: &'a [(Arc<str>, Arc<str>)],
    pub(crate) queries: Files,
    dialect: Dialect,
    /// Variable values, which module sources and provider requirements can refer to.
    inputs: &'a BTreeMap<Arc<str>, Input>,
}

impl<'a> RootModule<'a> {
    pub(crate) fn new(
        files: &'a [(Arc<str>, Arc<str>)],
        dialect: Dialect,
        inputs: &'a BTreeMap<Arc<str>, Input>,
    ) -> Self {
        Self {
            files,
            queries: Files::new(),
            dialect,
            inputs,
        }
    }

    /// Returns the module tree and the files of all its modules. The caller must apply evaluation limits.
    pub(crate) fn load(
        self,
        version_check: VersionCheck,
        resolver: &mut dyn ModuleResolver,
        sources: &mut Sources,
    ) -> (Tree, Files, Diags) {
        let files = self.files.iter().filter(|(name, _)| !name.contains('/'));
        let files: Files = files.cloned().collect();
        let mut collector = CollectingResolver {
            resolver,
            files: files.clone(),
            seen: BTreeSet::new(),
        };

        let mut options = LoadOptions::new(self.dialect, version_check);
        options.queries = self.queries;
        let outcome = load_with(files, options, self.inputs, &mut collector, sources);
        (outcome.tree, collector.files, outcome.diags)
    }
}

/// Loads the root module from `files` and its child modules from `resolver`. Module sources can refer to `inputs`.
///
/// Returns the tree, the files of all modules, and diagnostics, including those for unsupported features.
pub fn load_module(
    files: &[(Arc<str>, Arc<str>)],
    dialect: Dialect,
    inputs: &BTreeMap<Arc<str>, Input>,
    resolver: &mut dyn ModuleResolver,
    sources: &mut Sources,
) -> (Tree, Files, Diags) {
    load_module_with(files, dialect, VersionCheck::Enforce, inputs, resolver, sources)
}

/// Like [`load_module`], but `version_check` selects the effect of an unmet version constraint.
pub fn load_module_with(
    files: &[(Arc<str>, Arc<str>)],
    dialect: Dialect,
    version_check: VersionCheck,
    inputs: &BTreeMap<Arc<str>, Input>,
    resolver: &mut dyn ModuleResolver,
    sources: &mut Sources,
) -> (Tree, Files, Diags) {
    let root = RootModule::new(files, dialect, inputs);
    let (tree, files, mut diags) = with_evaluation_limits(|| root.load(version_check, resolver, sources));
    diags.extend(check_supported_features(&tree));
    (tree, files, diags)
}

/// Wraps a resolver and collects the files of the modules that it finds.
struct CollectingResolver<'l> {
    resolver: &'l mut dyn ModuleResolver,
    files: Files,
    seen: BTreeSet<Arc<str>>,
}

impl ModuleResolver for CollectingResolver<'_> {
    fn files(&self) -> Option<Arc<dyn FunctionContext>> {
        self.resolver.files()
    }

    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let module = self.resolver.find(request)?;
        if self.seen.insert(module.folder.clone()) {
            self.files.extend(module.files.iter().cloned());
        }
        Ok(module)
    }
}
