//! Lists the variable files and backend files of a repository, and determines the modules that each may belong to.
//!
//! A repository does not declare which `-var-file` and `-backend-config` options a module is run with, so `create`
//! infers them from the files' paths and contents. This is the first step. It yields the *candidates* of a module,
//! which `label` and `pairing` then group into environments such as `prod` and `dev`.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
};

use ashlar_value::Dialect;

use super::{
    backend,
    checkout::{Checkout, ancestors, file_name, parent},
    module::RootModule,
    values::{assignments, backend_assignments, is_automatic},
    words::{is_listed, words},
};
use crate::generated::relative_path;

/// How a file is connected to a module. Later variants are more specific.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relation {
    /// The file is outside the module, and other modules may use it too.
    General,
    /// The file is outside the module, but its path names the module.
    Named,
    /// The file is in the module's directory, or below it.
    Inside,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FileKind {
    /// For `--var-file`.
    Variables,
    /// For `--backend-config`.
    Backend,
}

/// A file that a module may use.
#[derive(Debug)]
pub(super) struct Candidate {
    /// The path, relative to the module.
    pub(super) file: String,
    pub(super) kind: FileKind,
    pub(super) relation: Relation,
    /// The variables or backend arguments that the file sets.
    pub(super) names: BTreeSet<String>,
}

impl Candidate {
    pub(super) fn is_backend(&self) -> bool {
        self.kind == FileKind::Backend
    }

    /// The command-line option that selects the file.
    pub(super) fn option(&self) -> String {
        match self.kind {
            FileKind::Variables => format!("--var-file {}", self.file),
            FileKind::Backend => format!("--backend-config {}", self.file),
        }
    }
}

/// The files of a repository whose names suggest variables or backend settings.
pub(super) struct Catalog {
    /// The files, by their *owner*: the closest directory above them that has a module or tests, or else the repository's
    /// root. Only the modules at or below the owner may use a file.
    files: BTreeMap<String, Vec<Entry>>,
}

struct Entry {
    path: String,
    /// The modules that the file's path refers to by name. See [`named_modules`].
    modules: Vec<String>,
    /// The names that the file sets. The file is read only if a module may use it.
    names: OnceCell<BTreeSet<String>>,
}

impl Catalog {
    pub(super) fn new(checkout: &Checkout) -> Self {
        let repository = &checkout.repository;
        let tests = repository
            .files
            .iter()
            .filter(|file| file.ends_with(".tftest.hcl"));
        let tests: BTreeSet<_> = tests.map(|file| parent(file)).collect();
        let is_module =
            |path: &str| repository.modules.contains(path) && !only_declares_variables(&checkout.at(path));

        let mut by_name = BTreeMap::<_, Vec<&str>>::new();
        for module in &repository.modules {
            by_name.entry(words(file_name(module))).or_default().push(module);
        }

        let mut files = BTreeMap::<_, Vec<_>>::new();
        for path in repository.files.iter().filter(|path| has_settings(path)) {
            let owner = ancestors(parent(path)).find(|path| tests.contains(path) || is_module(path));
            // Terraform loads a file such as `terraform.tfvars` by itself, so no option needs to select it.
            if owner == Some(parent(path)) && is_automatic(file_name(path)) {
                continue;
            }
            let owner = owner.unwrap_or_default();
            files.entry(owner.to_owned()).or_default().push(Entry {
                path: path.clone(),
                modules: named_modules(path, owner, &by_name),
                names: OnceCell::new(),
            });
        }
        Self { files }
    }

    /// The files that a module may use. Those of other modules, of tests and of examples are left out.
    pub(super) fn candidates(&self, checkout: &Checkout, module: &RootModule) -> Vec<Candidate> {
        let entries = ancestors(&checkout.path).filter_map(|owner| self.files.get(owner));
        entries
            .flatten()
            .filter_map(|entry| entry.candidate(checkout, module))
            .collect()
    }
}

impl Entry {
    /// Returns the file as a candidate for the module in `checkout`, or `None` if that module cannot be meant.
    fn candidate(&self, checkout: &Checkout, module: &RootModule) -> Option<Candidate> {
        let relation = match &self.modules[..] {
            _ if ancestors(&self.path).any(|path| path == checkout.path) => Relation::Inside,
            [only] if *only == checkout.path => Relation::Named,
            modules if modules.is_empty() || modules.contains(&checkout.path) => Relation::General,
            _ => return None,
        };

        let file = relative_path(&checkout.path, &self.path);
        let is_example = words(&file)
            .iter()
            .any(|word| is_listed("example sample template", word));
        if is_example || is_automatic(&file) || !has_settings(&file) {
            return None;
        }

        // Ignore errors here. An invalid file is reported later, and only if a Workspace uses it.
        let names = self.names.get_or_init(|| {
            let values = assignments(checkout, [&file]).or_else(|_| backend_assignments(checkout, &file));
            values.unwrap_or_default().into_keys().collect()
        });
        let kind = classify(&file, names, module)?;

        let is_relevant = match (kind, relation) {
            (FileKind::Backend, Relation::Inside) => backend::is_readable(module),
            (FileKind::Backend, _) => backend::selects_state(module, names),
            (FileKind::Variables, Relation::Inside | Relation::Named) => true,
            (FileKind::Variables, Relation::General) => !names.is_disjoint(&module.variables),
        };
        is_relevant.then(|| Candidate {
            file,
            kind,
            relation,
            names: names.clone(),
        })
    }
}

/// Determines the kind of a file from its path and the `names` that it sets. Returns `None` if it belongs to another program.
///
/// The path alone is not enough. `backend.tfvars` may hold the variables of an application's backend service instead of
/// Terraform's backend settings, and `prod.hcl` can be anything.
fn classify(file: &str, names: &BTreeSet<String>, module: &RootModule) -> Option<FileKind> {
    let is_named_backend = file.contains("backend");
    let selects_state = backend::selects_state(module, names);
    let has_only_backend_arguments = selects_state && backend::accepts_all(module, names);

    if is_variable_file(file) {
        let sets_variable = !names.is_disjoint(&module.variables);
        let is_backend = if is_named_backend {
            selects_state || (!sets_variable && !names.is_empty())
        } else {
            has_only_backend_arguments && !sets_variable
        };
        return Some(if is_backend {
            FileKind::Backend
        } else {
            FileKind::Variables
        });
    }

    let is_backend = if !is_named_backend {
        has_only_backend_arguments
    } else if file.ends_with(".backend") || file.ends_with(".cfg") {
        // Other programs have such files too, as in `Dockerfile.backend`.
        !names.is_empty()
    } else if file.ends_with(".ini") || file.ends_with(".txt") {
        selects_state
    } else {
        true
    };
    is_backend.then_some(FileKind::Backend)
}

/// Whether a directory only declares variables. It is then not a module of its own, but holds declarations and values that
/// other modules share.
fn only_declares_variables(checkout: &Checkout) -> bool {
    let outline = checkout.outline(Dialect::OpenTofu);
    outline.has_variables && !outline.has_content && !outline.has_backend
}

/// Finds the modules that a file's path refers to by name. For example, `vars/network/prod.tfvars` and
/// `vars/network-prod.tfvars` both refer to a module in a directory `network`.
///
/// The module's name must be a directory of the file, or begin or end the file's name. If several modules match, the longest
/// name wins, and then the module whose path has the most words in common with the file's.
fn named_modules(file: &str, owner: &str, by_name: &BTreeMap<Vec<String>, Vec<&str>>) -> Vec<String> {
    let name = file_name(file).trim_end_matches(".json");
    let stem = words(name.rsplit_once('.').map_or(name, |(stem, _)| stem));
    let mut names: Vec<_> = parent(&relative_path(owner, file))
        .split('/')
        .map(words)
        .collect();
    // Add each prefix and suffix of the file's name: `network-prod` gives `network`, `prod` and `network prod`.
    for length in 1..=stem.len() {
        names.extend([stem[..length].to_vec(), stem[stem.len() - length..].to_vec()]);
    }

    let file_words = words(file);
    let mut ranked = BTreeMap::<_, BTreeSet<String>>::new();
    for name in names
        .iter()
        .filter(|name| !is_listed("common global shared terraform", &name.join("-")))
    {
        // `by_name` has the paths of all modules, by the words of their directory's name.
        for module in by_name.get(name).into_iter().flatten() {
            // A module below a directory such as `modules` is assumed to be a child module, which takes no files.
            let is_library = module.split('/').any(|directory| directory.ends_with("modules"));
            if !is_library && !ancestors(file).any(|path| path == *module) {
                let shared = words(module)
                    .iter()
                    .filter(|word| file_words.contains(word))
                    .count();
                ranked
                    .entry((name.len(), shared))
                    .or_default()
                    .insert((*module).to_owned());
            }
        }
    }

    ranked
        .pop_last()
        .map(|(_, modules)| modules.into_iter().collect())
        .unwrap_or_default()
}

fn is_variable_file(file: &str) -> bool {
    file.trim_end_matches(".json").ends_with(".tfvars")
}

/// Whether the name of a file suggests that it has variables or backend settings.
fn has_settings(file: &str) -> bool {
    let name = file_name(file);
    let extension = name.rsplit('.').next().unwrap_or_default();
    let is_foreign = name.starts_with('.') || name == "terragrunt.hcl" || name.ends_with(".tftest.hcl");
    is_variable_file(file)
        || (name.contains('.') && is_listed("backend tfbackend", extension))
        || (!is_foreign && name.contains('.') && is_listed("cfg conf config hcl ini", extension))
        || (file.contains("backend") && name.ends_with(".txt"))
}
