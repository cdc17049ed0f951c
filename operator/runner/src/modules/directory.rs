//! Finds child modules in the directories that their sources name.

use std::{
    path::{Path, PathBuf},
    sync::Arc,
};

use ashlar_config::{
    ModuleRequest, ModuleResolver, ResolvedModule, is_config,
    source::{ModuleSource, clean},
};
use ashlar_diag::{Diag, Diags};
use ashlar_funcs::FunctionContext;
use ashlar_sources::package_name;
use ashlar_value::Dialect;

use super::{
    installer::ModuleInstaller,
    read::{call_error, check_dialect, read_matching},
};
use crate::filesystem::{RunFiles, RunMode, resolve_links};

/// Finds modules on disk.
pub struct DirectoryResolver {
    /// The root module's directory.
    pub root: PathBuf,
    /// The configuration's language dialect.
    pub dialect: Dialect,
    /// If set, local modules must be inside this directory, after resolving symbolic links.
    pub confines: Option<PathBuf>,
    /// Installs remote modules. With `None`, calling one is an error.
    pub packages: Option<ModuleInstaller>,
}

impl DirectoryResolver {
    /// Fails if the module at `path` is outside the source. Returns the source's canonical path, if the run is confined.
    fn check_confined(
        &self,
        request: &ModuleRequest<'_>,
        path: &Path,
        directory: &str,
    ) -> Result<Option<PathBuf>, Diags> {
        let Some(confines) = &self.confines else {
            return Ok(None);
        };
        let unreadable = |error: std::io::Error| {
            let detail = format!(
                "Cannot read the source directory {:?} of {}: {error}. The source path is relative to the \
                 calling module.",
                directory, request.path
            );
            call_error(request, "Unreadable module directory", detail)
        };

        let root = confines.canonicalize().map_err(unreadable)?;
        if !path.canonicalize().map_err(unreadable)?.starts_with(&root) {
            let detail = format!(
                "The module directory {directory:?} is outside the Workspace's source. Move the module into \
                 the source, or use a remote module address."
            );
            return Err(call_error(request, "Unreadable module directory", detail));
        }
        Ok(Some(root))
    }
}

impl ModuleResolver for DirectoryResolver {
    fn files(&self) -> Option<Arc<dyn FunctionContext>> {
        let mode = RunMode::new(self.confines.clone(), Vec::new());
        Some(Arc::new(RunFiles::new(&self.root, &mode)))
    }

    fn find(&mut self, request: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        if let Some(installer) = &self.packages
            && let Some(result) = installer.find(request, &self.root, self.dialect)
        {
            return result;
        }

        let mut directory = local_directory(request)?;
        // Only a local run resolves symbolic links here. In a Workspace's source, each link has already been replaced with a
        // copy of its target.
        if self.confines.is_none() {
            directory = resolve_links(&self.root, &directory)
                .map_err(|error| unreadable_directory(request, &directory, &error))?;
        }

        let path = self.root.join(&directory);
        let within = self.check_confined(request, &path, &directory)?;

        let files = read_matching(&path, &directory, within.as_deref(), |name| {
            is_config(name, self.dialect)
        })
        .map_err(|error| unreadable_directory(request, &directory, &error))?;
        check_dialect(&path, &files, request)?;
        Ok(ResolvedModule {
            folder: directory.into(),
            files,
        })
    }
}

/// Returns two errors, as Terraform does: one for the directory, and one with the call as its context.
fn unreadable_directory(request: &ModuleRequest<'_>, directory: &str, error: &std::io::Error) -> Diags {
    let directory_detail = format!("Cannot read directory {directory:?}: {error}.");
    let call_detail = format!(
        "The source directory {directory:?} of {} is missing or unreadable. Check the source path, which is \
         relative to the calling module.",
        request.path
    );

    let to_diag = |detail: String| Diag::error("Unreadable module directory", detail);
    let call_error = to_diag(call_detail).with_context(request.span);
    Diags::from_iter([to_diag(directory_detail), call_error])
}

/// The directory of a local module, relative to the root module. Fails for a remote source.
pub(super) fn local_directory(request: &ModuleRequest<'_>) -> Result<String, Diags> {
    let ModuleSource::Local(path) = request.source else {
        let detail = format!(
            "The remote module {} has not been downloaded for this run.",
            package_name(request.source)
        );
        return Err(call_error(request, "Module not installed", detail));
    };
    Ok(clean(&format!("{}/{path}", request.from)))
}
