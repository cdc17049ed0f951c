//! Finds child modules among the files of a stored plan or a fetched source.
//!
//! Every apply loads modules this way, so it uses exactly the files that were recorded. A *package* is the download of
//! a remote module's source, and its *pin* records the source, version and digest.

use std::{collections::BTreeMap, path::Path, sync::Arc};

use ashlar_addr::Module;
use ashlar_config::{Files, ModuleRequest, ModuleResolver, ResolvedModule, is_config, source::ModuleSource};
use ashlar_diag::{Diag, Diags};
use ashlar_funcs::FunctionContext;
use ashlar_plan::{PackagePin, Plan};
use ashlar_sources::package_name;
use ashlar_value::Dialect;

use super::{
    directory::local_directory,
    read::call_error,
    remote::{DEFAULT_DIRECTORY, allows_version, call_key},
};

/// The recorded locations of a configuration's child modules, by module path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ModuleLocations {
    /// The directory of each module.
    pub folders: BTreeMap<Module, Arc<str>>,
    /// The package of each remote module.
    pub packages: BTreeMap<Module, PackagePin>,
}

impl ModuleLocations {
    /// The locations that a plan recorded.
    pub fn of_plan(plan: &Plan) -> Self {
        Self {
            folders: plan.modules.clone(),
            packages: plan.packages.clone(),
        }
    }

    /// The recorded directory of a module. Fails if the call's source no longer matches it.
    fn directory(&self, request: &ModuleRequest<'_>) -> Result<Arc<str>, Diags> {
        let Some(directory) = self.folders.get(request.path) else {
            // A local module needs no record. If its files are missing, `InMemoryResolver::read` reports that.
            if matches!(request.source, ModuleSource::Local(_)) {
                return Ok(local_directory(request)?.into());
            }
            let detail = format!(
                "The stored configuration does not include {}. Create a new plan.",
                request.path
            );
            return Err(call_error(request, "Module not installed", detail));
        };

        if self.matches_source(request, directory)? {
            return Ok(directory.clone());
        }

        let detail = format!(
            "The source of {} is now {}, which does not match the module that was installed in {directory}. \
             Create a new plan.",
            request.path,
            package_name(request.source)
        );
        Err(call_error(request, "Module source has changed", detail))
    }

    /// Whether the call's source still leads to its recorded `directory` and package.
    fn matches_source(&self, request: &ModuleRequest<'_>, directory: &str) -> Result<bool, Diags> {
        if let ModuleSource::Local(_) = request.source {
            return Ok(local_directory(request)? == directory);
        }

        let call = call_key(request.path);
        let Some(pin) = self.packages.get(request.path) else {
            return Ok(Path::new(directory).starts_with(format!("{DEFAULT_DIRECTORY}/{call}")));
        };

        let is_same_package =
            pin.source == package_name(request.source) && allows_version(request, pin.version.as_deref());
        // The package must be installed for this call. Only the end of that path is known, because the plan may have been
        // created with a data directory other than `.terraform`.
        Ok(is_same_package && format!("/{directory}/").contains(&format!("/modules/{call}/")))
    }
}

/// Finds modules among files that are already in memory.
pub struct InMemoryResolver<'f> {
    /// The paths and contents of the files of all modules.
    pub files: &'f [(Arc<str>, Arc<str>)],
    /// The recorded module locations. With `None`, only local sources are resolved.
    pub laid: Option<&'f ModuleLocations>,
    /// File access for functions in a module's `source` and `version`.
    pub caps: Option<Arc<dyn FunctionContext>>,
    /// The configuration's language dialect.
    pub dialect: Dialect,
}

impl InMemoryResolver<'_> {
    fn read(&self, request: &ModuleRequest<'_>, directory: Arc<str>) -> Result<ResolvedModule, Diags> {
        // The names of the root module's files have no directory prefix.
        let prefix = match &*directory {
            "." => String::new(),
            directory => format!("{directory}/"),
        };
        let is_inside = |name: &str| {
            name.strip_prefix(&prefix)
                .is_some_and(|rest| !rest.contains('/') && is_config(rest, self.dialect))
        };
        let inside = self.files.iter().filter(|(name, _)| is_inside(name));
        let files: Files = inside.cloned().collect();

        if files.is_empty() {
            let detail = format!(
                "The source directory {directory:?} of {} is missing or contains no configuration files. \
                 Check the source path, which is relative to the calling module.",
                request.path
            );
            return Err(Diag::error("Unreadable module directory", detail)
                .with_context(request.span)
                .into());
        }
        Ok(ResolvedModule {
            folder: directory,
            files,
        })
    }
}

impl ModuleResolver for InMemoryResolver<'_> {
    fn files(&self) -> Option<Arc<dyn FunctionContext>> {
        self.caps.clone()
    }

    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let directory = match self.laid {
            Some(locations) => locations.directory(request)?,
            None => local_directory(request)?.into(),
        };
        self.read(request, directory)
    }
}

/// Finds the modules of a plan that a local run created.
///
/// That run resolved symbolic links, so the recorded directory of a local module can differ from its source path, and the
/// links may have changed since. This resolver therefore uses the recorded directory without comparing the two.
pub(crate) struct LocalPlanResolver<'f>(pub(crate) InMemoryResolver<'f>);

impl ModuleResolver for LocalPlanResolver<'_> {
    fn files(&self) -> Option<Arc<dyn FunctionContext>> {
        self.0.files()
    }

    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let locations = self.0.laid;
        let planned = locations.and_then(|locations| locations.folders.get(request.path));
        match (request.source, planned) {
            (ModuleSource::Local(_), Some(directory)) => self.0.read(request, directory.clone()),
            _ => self.0.find(request),
        }
    }
}

#[cfg(test)]
mod tests;
