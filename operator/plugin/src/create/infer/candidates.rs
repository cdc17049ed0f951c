//! Selects the *candidates* of a root module: the variable files and backend files within its reach that it may use.

use std::collections::BTreeSet;

use super::{
    Subject,
    label::{is_generic, is_shared_name},
    tree::{Reached, Tree, is_variable_file, may_have_settings},
};
use crate::{
    create::{
        backend,
        checkout::{ancestors, file_name, parent},
        values::is_automatic,
        words::{is_listed, words},
    },
    generated::relative_path,
};

/// How a file is connected to a module. Later variants are more specific.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::create) enum Relation {
    /// The file is outside the module, and other modules may use it too.
    General,
    /// The file is outside the module, but its path names the module.
    Named,
    /// The file is in the module's directory, or below it.
    Inside,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::create) enum FileKind {
    /// For `--var-file`.
    Variables,
    /// For `--backend-config`.
    Backend,
}

impl FileKind {
    pub(in crate::create) fn option(self) -> &'static str {
        match self {
            Self::Variables => "--var-file",
            Self::Backend => "--backend-config",
        }
    }
}

/// A file that a module may use.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::create) struct Candidate {
    pub(in crate::create) kind: FileKind,
    /// The path, relative to the module.
    pub(in crate::create) file: String,
    pub(in crate::create) relation: Relation,
    /// The variables or backend arguments that the file sets.
    pub(in crate::create) names: BTreeSet<String>,
    /// The number of steps from the module up to the ancestor that contains the file.
    pub(in crate::create) distance: usize,
    /// Whether the file is probably for something else, so that it defines no environment.
    pub(super) is_doubtful: bool,
    /// Whether the file is in a neighboring directory with a name of its own, which may be another account's.
    pub(super) is_foreign: bool,
}

impl Candidate {
    pub(super) fn is_backend(&self) -> bool {
        self.kind == FileKind::Backend
    }

    /// Whether no two of the files set the same variable or backend argument.
    pub(in crate::create) fn are_disjoint<'a>(files: impl Iterator<Item = &'a Self>) -> bool {
        let mut seen = BTreeSet::new();
        files.flat_map(|file| &file.names).all(|name| seen.insert(name))
    }

    /// The command-line option that selects the file.
    pub(in crate::create) fn option(&self) -> String {
        format!("{} {}", self.kind.option(), self.file)
    }
}

/// How the path of a file outside a module refers to that module.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Naming {
    None,
    /// A directory or the file has the module's name, as in `vars/network/prod.tfvars`.
    Exact,
    /// The file's name begins or ends with the module's name, as in `vars/network-prod.tfvars`.
    Affix,
    /// The file is in a branch of the tree that happens to have the module's name.
    Namesake,
}

/// Selects among the files that are hidden, or among those that are not.
pub(super) fn find(tree: &Tree, subject: &Subject, is_hidden: bool) -> Vec<Candidate> {
    let reached: Vec<_> = tree
        .reach(subject.path)
        .filter(|file| file.is_hidden == is_hidden)
        .collect();
    let directories: BTreeSet<_> = reached
        .iter()
        .flat_map(|file| ancestors(parent(file.path)))
        .collect();
    let mut found: Vec<_> = reached
        .iter()
        .filter(|file| !is_for_sibling(subject.path, file, &directories))
        .filter_map(|file| candidate(tree, subject, file))
        .collect();

    // Where the files of a module have exactly its name, `network-hub.tfvars` is not an environment of `network`.
    let exact: BTreeSet<_> = found
        .iter()
        .filter(|(_, naming)| *naming == Naming::Exact)
        .map(|(candidate, _)| candidate.kind)
        .collect();
    for (candidate, naming) in &mut found {
        if *naming == Naming::Affix && exact.contains(&candidate.kind) {
            candidate.relation = Relation::General;
        }
    }

    let mut candidates: Vec<_> = found.into_iter().map(|(candidate, _)| candidate).collect();
    let all = candidates.clone();
    candidates.retain(|candidate| !is_for_script(subject, candidate, &all));
    for candidate in &mut candidates {
        candidate.is_doubtful |= all.iter().any(|other| shadows(other, candidate));
    }
    candidates
}

/// Returns the file as a candidate, or `None` if it cannot be meant for the module.
fn candidate(tree: &Tree, subject: &Subject, reached: &Reached) -> Option<(Candidate, Naming)> {
    let file = relative_path(subject.path, reached.path);
    let is_example = words(&file)
        .iter()
        .any(|word| is_listed("example examples sample samples template", word));
    let is_of_ancestor = reached.distance > 0 && tree.is_module(reached.ancestor);
    // Terraform loads a file such as `terraform.tfvars` by itself, for the module in the same directory.
    let is_loaded = is_automatic(&file)
        || (is_of_ancestor && is_automatic(&relative_path(reached.ancestor, reached.path)));
    if is_example || is_loaded || !may_have_settings(&file) {
        return None;
    }

    let names = reached.names;
    let kind = classify(&file, names, subject)?;
    let naming = naming(subject.path, reached);
    let relation = match naming {
        _ if reached.distance == 0 => Relation::Inside,
        Naming::Exact => Relation::Named,
        Naming::Affix if kind == FileKind::Backend || !names.is_disjoint(subject.variables) => {
            Relation::Named
        }
        _ => Relation::General,
    };

    let is_relevant = match (kind, relation) {
        (FileKind::Backend, Relation::Inside) => backend::is_readable(subject.backend),
        (FileKind::Backend, _) => backend::selects_state(subject.backend, names),
        (FileKind::Variables, Relation::Inside | Relation::Named) => true,
        (FileKind::Variables, Relation::General) => !names.is_disjoint(subject.variables),
    };
    let way = relative_path(reached.ancestor, parent(reached.path));
    let first = way.split('/').next().unwrap_or_default();
    // `shared/common.tfvars` is for all roots, but `shared/config/backend.hcl` can be for an account with that name.
    let is_shared = is_shared_name(first) && !way.contains('/');
    let is_foreign = relation == Relation::General && !is_generic(first) && !is_shared;
    let candidate = Candidate {
        is_foreign,
        kind,
        file,
        relation,
        names: names.clone(),
        distance: reached.distance,
        is_doubtful: naming == Naming::Namesake
            || (is_foreign && is_shared_name(first))
            || (is_of_ancestor && relation == Relation::General),
    };
    is_relevant.then_some((candidate, naming))
}

fn naming(module: &str, file: &Reached) -> Naming {
    let name = words(file_name(module));
    if file.distance == 0 || name.is_empty() || is_listed("common global shared terraform", &name.join("-")) {
        return Naming::None;
    }

    let path = relative_path(file.ancestor, file.path);
    let base = file_name(&path).trim_end_matches(".json");
    let stem = words(base.rsplit_once('.').map_or(base, |(stem, _)| stem));
    match parent(&path)
        .split('/')
        .position(|directory| words(directory) == name)
    {
        Some(0) => Naming::Namesake,
        Some(_) => Naming::Exact,
        None if stem == name => Naming::Exact,
        None if stem.starts_with(&name) || stem.ends_with(&name) => Naming::Affix,
        None => Naming::None,
    }
}

/// Whether the way to a file passes by a directory that is named after the module or one of its parents. For the module
/// `shop/network`, the directory `envs/shop` rules out `envs/blog/network.tfvars`.
fn is_for_sibling(module: &str, file: &Reached, directories: &BTreeSet<&str>) -> bool {
    let own: Vec<_> = module.split('/').filter(|name| !is_generic(name)).collect();
    let mut directory = file.ancestor.to_owned();
    let path = relative_path(file.ancestor, parent(file.path));

    for (depth, name) in path.split_terminator('/').enumerate() {
        let has_own = |own: &&str| directories.contains(&*format!("{directory}/{own}"));
        let is_neutral = is_generic(name) || is_shared_name(name);
        if file.distance > 0 && depth > 0 && !is_neutral && !own.contains(&name) && own.iter().any(has_own) {
            return true;
        }
        directory = relative_path("", &format!("{directory}/{name}"));
    }
    false
}

/// Whether a file nearer to the module sets some of the same names. A module's own files do not rule out those that name it.
fn shadows(near: &Candidate, far: &Candidate) -> bool {
    near.kind == far.kind
        && near.distance < far.distance
        && !near.is_doubtful
        && !near.is_foreign
        && !near.names.is_disjoint(&far.names)
        && (near.distance > 0 || far.relation == Relation::General)
}

/// Whether a backend file has settings that the backend rejects, whereas another in its directory has none.
fn is_for_script(subject: &Subject, own: &Candidate, all: &[Candidate]) -> bool {
    let is_valid = |file: &Candidate| {
        backend::selects_state(subject.backend, &file.names)
            && backend::accepts_all(subject.backend, &file.names)
    };
    let stem = |file: &Candidate| file.file.rsplit_once('.').map(|(stem, _)| stem.to_owned());
    own.is_backend()
        && !is_valid(own)
        && all
            .iter()
            .any(|other| other.is_backend() && stem(other) == stem(own) && is_valid(other))
}

/// Determines the kind of a file from its path and the `names` that it sets. Returns `None` if it belongs to another program.
///
/// The path alone is not enough. `backend.tfvars` may hold the variables of an application's backend service instead of
/// Terraform's backend settings, and `prod.hcl` can be anything.
fn classify(file: &str, names: &BTreeSet<String>, subject: &Subject) -> Option<FileKind> {
    let is_named_backend = file.contains("backend");
    let selects_state = backend::selects_state(subject.backend, names);
    let has_only_backend_arguments = selects_state && backend::accepts_all(subject.backend, names);
    let sets_variable = !names.is_disjoint(subject.variables);

    if is_variable_file(file) {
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

    let extension = file.rsplit('.').next().unwrap_or_default();
    let is_backend = match extension {
        _ if !is_named_backend => has_only_backend_arguments,
        // Other programs have such files too, as in `Dockerfile.backend`.
        "backend" | "cfg" => !names.is_empty(),
        "ini" | "json" | "txt" => selects_state,
        _ => true,
    };
    if is_backend {
        return Some(FileKind::Backend);
    }
    (sets_variable && names.is_subset(subject.variables)).then_some(FileKind::Variables)
}
