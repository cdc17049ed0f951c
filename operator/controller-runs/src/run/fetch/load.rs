//! Loads the module tree of a downloaded source, collects the files of its runs, and computes their digest.
//!
//! The collected files are the *bundle*. A fetch calls [`load_blocking`] and records only the bundle's digest. A later
//! plan loads the same revision again, and [`load_matching`] verifies the result against that digest. A [`Selection`]
//! is the set of paths that go into the bundle, and a *pin* records the version that a remote module resolved to.
//!
//! The *listed files* are the variable and backend files that the spec names. Unlisted files of the same kind are
//! assumed to belong to *other environments*, such as `dev.tfvars` if the spec lists `prod.tfvars`. A *mount* places a
//! downloaded package at a path in the bundle.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::Module;
use ashlar_api::ModulePin;
use ashlar_config::{LoadOptions, Tree, VersionCheck, load_with};
use ashlar_controller_model::{
    hash::canonical,
    reporting::message::format_errors,
    settings::variables::RawValues,
    sources::{
        bundle::{Bundle, engine_dialect},
        source::FetchRequest,
    },
};
use ashlar_diag::Sources;
use ashlar_eval::{Subject, references};
use ashlar_runner::ModuleLocations;
use ashlar_sources::check_unpacked;
use tokio::time::Instant;

use super::{
    collect::{Mount, collect, find_mount, module_paths},
    download::RootPackage,
    error::FetchError,
    files::EarlyFiles,
    footprint::Reads,
    known::Summary,
    listing::Depth,
    modules::ModuleLoader,
    paths::{self, Inputs},
    selection::{Guesses, Selection, select, unlisted},
    shared::SharedFetcher,
    variable_files,
};
use crate::run::{
    inputs::variables::{self, ParsedValues},
    stored::destroy_settings::{self, DestroySettings},
};

/// Which files of a downloaded source a bundle holds.
#[derive(Clone, Copy)]
pub(super) enum Scope {
    /// The files that the configuration can use.
    Readable,
    WholeSource,
}

/// The result of loading a source.
pub(super) struct Loaded {
    pub(super) bundle: Bundle,
    /// The files that the first part of the digest covers. `None` if the digest has only one part.
    module_files: Option<Bundle>,
    /// The value of `bundle.directories` before the files of other environments were omitted. The digest covers this
    /// value, so that it does not depend on the names of those files.
    selected_paths: BTreeSet<String>,
    pub(super) pins: Vec<ModulePin>,
    /// Whether the `source` or `version` of a module call refers to a variable or local value.
    pub(super) depends_on_variables: bool,
    /// Identifies the settings that a destroy must not ignore, such as `prevent_destroy`.
    pub(super) destroy_settings: DestroySettings,
    /// The paths that the load has read or looked for.
    pub(super) reads: Reads,
    /// Whether the configuration has errors, which the plan reports.
    pub(super) has_errors: bool,
}

impl Loaded {
    pub(super) fn summary(&self, hash: impl Fn(&[u8]) -> String) -> Summary {
        Summary {
            config_digest: self.config_digest(hash),
            depends_on_variables: self.depends_on_variables,
            pins: self.pins.clone(),
            destroy_settings: self.destroy_settings.iter().cloned().collect(),
        }
    }

    /// The value of `status.source.configDigest`.
    ///
    /// Its first part covers the module directories and the listed files. If the configuration uses other paths, a second
    /// part after a dot covers those paths and their files.
    pub(super) fn config_digest(&self, hash: impl Fn(&[u8]) -> String) -> String {
        let Some(module_files) = &self.module_files else {
            return hash(&canonical(self.bundle.parts()));
        };

        let paths = self
            .selected_paths
            .iter()
            .map(|path| (&b"\0path"[..], path.as_bytes()));
        format!(
            "{}.{}",
            hash(&canonical(module_files.parts())),
            hash(&canonical(self.bundle.parts().chain(paths)))
        )
    }
}

/// Loads the bundle of an earlier fetch, whose [`Loaded::config_digest`] was `expected`. Returns `None` if the files differ.
///
/// Variables can select paths outside the module directories, and may have changed since the fetch. Only the first part
/// of the digest, which does not cover such paths, is therefore compared.
///
/// A later edit at a newly selected path still causes a new plan. The second part covers the names of the selected
/// paths, so the fetch of the next revision yields a different digest.
pub(super) async fn load_matching<F: Future<Output = Result<Loaded, FetchError>>>(
    load: impl Fn(Scope) -> F,
    hash: impl Fn(&[u8]) -> String,
    expected: &str,
) -> Result<Option<Bundle>, FetchError> {
    let (first_part, second_part) = expected.split_once('.').unwrap_or((expected, ""));
    // A digest in an older format does not cover the executable bits or the list of variable files.
    let is_expected = |bundle: &Bundle| {
        hash(&canonical(bundle.parts())) == first_part
            || hash(&canonical(bundle.parts_without_modes())) == first_part
    };

    let loaded = load(Scope::Readable).await?;
    if is_expected(loaded.module_files.as_ref().unwrap_or(&loaded.bundle)) {
        return Ok(Some(loaded.bundle));
    }

    // Earlier releases selected the whole source if any path had `..`. Their digests remain valid until the next revision.
    match load(Scope::WholeSource).await {
        // Those releases also selected the whole source after an error. The first part of their digest then lacks the
        // modules with errors, so compare the second part.
        Ok(loaded) if hash(&canonical(loaded.bundle.parts())) == second_part => Ok(Some(loaded.bundle)),
        Ok(loaded) if is_expected(&loaded.bundle) => Ok(Some(loaded.bundle)),
        Ok(_) => Ok(None),
        Err(FetchError::TooLarge(_)) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Loads the module tree, downloading remote modules as it finds them, and collects the files of `scope`. Blocks.
pub(super) fn load_blocking(
    package: &RootPackage,
    request: &FetchRequest,
    terraform_workspace: &str,
    scope: Scope,
    fetcher: SharedFetcher,
    deadline: Instant,
) -> Result<Loaded, FetchError> {
    let dialect = engine_dialect(request.dialect);
    let in_memory = package.in_memory(request)?;
    let (files, tfvars) = package.read_root(&request.path, &request.listed.variables, &in_memory, dialect)?;
    let parse = |values: &RawValues| variables::parse(&files, dialect, values, tfvars.clone());
    let variables = match &request.variables {
        Ok(values) => parse(values).map_err(|diags| format_errors(&diags)),
        Err(error) => Err(error.to_string()),
    };

    let mut loader = ModuleLoader::new(package, in_memory.clone(), request, fetcher, deadline)?;
    let mut sources = Sources::new();
    let no_values = ParsedValues::new();
    let values = variables.as_ref().unwrap_or(&no_values);
    // Errors in the configuration are reported by the plan. It also enforces version constraints, so the fetched files
    // do not depend on `spec.requiredVersion`.
    let options = LoadOptions::new(dialect, VersionCheck::Warn);
    let outcome = load_with(files.clone(), options, values, &mut loader, &mut sources);
    let tree = outcome.tree;
    let diags = outcome.diags;

    let depends_on_variables = depends_on_variables(&tree);
    if depends_on_variables && let Err(error) = variables {
        return Err(FetchError::Variables(error));
    }
    if let Some(error) = loader.error {
        return Err(error);
    }

    let root = &*request.path;
    let mounts = &*loader.mounts;
    let directories = module_paths(loader.directories.values(), root);
    for directory in &directories {
        if let Some((mount, inner)) = find_mount(mounts, directory, Depth::Tree) {
            check_unpacked(&mount.content.join(inner))?;
        }
    }

    // Select and read the files. The analysis of paths runs only if a case below needs it.
    let modules = required_selection(&directories, request);
    let uses = LazyCell::new(|| {
        let values = variables.clone().or_else(|_| parse(&RawValues::new()));
        let inputs = Inputs {
            values: &values.unwrap_or_default(),
            are_complete: variables.is_ok(),
            workspace: terraform_workspace,
        };
        let files = EarlyFiles::new(root, Some(in_memory.clone()), mounts.to_vec());
        paths::find(&tree, &outcome.provider_expressions, inputs, root, &files)
    });
    // Try the selections from the widest to the narrowest, and take the first that fits the size limit. If the paths
    // could not be analyzed, the widest is the whole source. A narrower one is still safe, because a run detects an
    // access to a file that was left out.
    let (selection, mut bundle) = match scope {
        Scope::WholeSource => gather(Selection::whole_source(), mounts)?,
        Scope::Readable if root == "." || diags.has_errors() => {
            let everything = diags.has_errors().then(Selection::whole_source);
            gather_first(everything, || modules.clone(), mounts)?
        }
        Scope::Readable => {
            let everything = uses.is_incomplete.then(Selection::whole_source);
            let with = |guesses| select(&modules, &uses, &sources, root, mounts, guesses);
            let guessed = [Guesses::All, Guesses::Narrow].into_iter().map(with);
            let preferred = everything.into_iter().chain(guessed);
            gather_first(preferred, || with(Guesses::None), mounts)?
        }
    };

    // Add the files that are in memory. Extra files replace those of a downloaded source, but downloaded modules replace
    // the files of an inline source.
    match package {
        RootPackage::Inline(_) => {
            bundle.files = in_memory.files.clone().into_iter().chain(bundle.files).collect()
        }
        RootPackage::Cached(_) => bundle.files.extend(in_memory.files.clone()),
    }
    bundle.root.clone_from(&request.path);
    bundle.variable_files.clone_from(&request.listed.variables);

    // Omit the variable and backend files of other environments.
    let selected_paths = bundle.directories.clone();
    let is_excluded = |path: &str| request.listed.excludes(root, path);
    let has_excluded = |bundle: &Bundle| bundle.files.keys().any(|path| is_excluded(path));
    if !diags.has_errors() && has_excluded(&bundle) {
        let unused = unlisted::unused(&bundle, &request.listed, &uses);
        unlisted::omit(&mut bundle, selection.view.clone(), &unused);
    }
    let exceeds_modules = selection != modules || has_excluded(&bundle);
    let module_files =
        exceeds_modules.then(|| bundle.filter(|path| modules.view.contains(path) && !is_excluded(path)));

    // The plan will report a missing variable, and can suggest the variable files that the source has.
    if let (RootPackage::Cached(content), Ok(values)) = (package, &variables)
        && lacks_variable(&tree, values)
    {
        loader.reads.add(".", Depth::Tree);
        bundle
            .other_files
            .extend(variable_files::find(&content.folder, root));
    }

    bundle.modules = Some(ModuleLocations {
        folders: loader.directories,
        packages: loader.remote.plan_pins(),
    });
    Ok(Loaded {
        destroy_settings: destroy_settings::of_source(&bundle, &tree, &diags),
        bundle,
        module_files,
        selected_paths,
        pins: loader.pins,
        reads: loader.reads,
        has_errors: diags.has_errors(),
        depends_on_variables,
    })
}

/// The module directories and the files that the spec lists.
fn required_selection(directories: &BTreeSet<String>, request: &FetchRequest) -> Selection {
    if request.path == "." {
        return Selection::whole_source();
    }
    let listed: Vec<_> = request.listed.paths(&request.path).collect();
    Selection::of_directories(directories.iter().chain(&listed).map(String::as_str))
}

/// Whether a required variable of the root module has no value.
fn lacks_variable(tree: &Tree, values: &ParsedValues) -> bool {
    let mut declared = tree.root().variables.iter();
    declared.any(|(name, variable)| variable.default.is_none() && !values.contains_key(name))
}

/// Reads the first preferred selection that is not too large, or else the required one.
fn gather_first(
    preferred: impl IntoIterator<Item = Selection>,
    required: impl FnOnce() -> Selection,
    mounts: &[Mount],
) -> Result<(Selection, Bundle), FetchError> {
    let mut is_reduced = false;
    for selection in preferred {
        match gather(selection, mounts) {
            Ok((selection, bundle)) => return Ok((selection, Bundle { is_reduced, ..bundle })),
            Err(FetchError::TooLarge(_)) => is_reduced = true,
            Err(error) => return Err(error),
        }
    }

    let (selection, bundle) = gather(required(), mounts)?;
    Ok((selection, Bundle { is_reduced, ..bundle }))
}

/// Reads the selected files, and completes the selection with the entries that are missing from the download.
fn gather(selection: Selection, mounts: &[Mount]) -> Result<(Selection, Bundle), FetchError> {
    let mut bundle = collect(mounts, &selection.view, &selection.matches)?;
    let selection = selection.with_omissions(mounts)?;
    if selection != Selection::whole_source() {
        bundle.directories = selection.view.encode();
    }
    Ok((selection, bundle))
}

/// The directory of each child module, relative to the root module.
pub(in crate::run) fn module_directories(tree: &Tree) -> BTreeMap<Module, Arc<str>> {
    let children = tree.members.iter().filter(|(path, _)| !path.is_root());
    children
        .map(|(path, member)| (path.clone(), member.folder.clone()))
        .collect()
}

/// Whether the `source` or `version` of any module call refers to a variable or local value.
fn depends_on_variables(tree: &Tree) -> bool {
    tree.members
        .values()
        .flat_map(|member| member.module.calls.values())
        .flat_map(|call| call.source.iter().chain(&call.version))
        .flat_map(|expr| references(expr).0)
        .any(|reference| matches!(reference.subject, Subject::Var(_) | Subject::Local(_)))
}

#[cfg(test)]
mod tests;
