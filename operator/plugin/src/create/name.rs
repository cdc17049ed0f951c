//! Derives the default name of a Workspace. Each stack needs its own name, because a manifest with the same name would replace
//! the Workspace of another stack.
//!
//! A *stack* is one state of a root module or Terragrunt unit. For example, the module `stacks/network` with the
//! variable file `vars/prod.tfvars` is named `network-prod`.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    checkout::Checkout,
    environment::Environment,
    evidence::{Basis, Choice},
    words::{is_listed, words},
};

/// Directories that only group modules or variable files.
const GROUP_DIRECTORIES: &str = "env environments envs stacks terraform tfvars vars";
/// Words that do not distinguish one backend file or state key from another.
const BACKEND_WORDS: &str = "azurerm backend backends conf config env environments envs gcs hcl ini json stacks \
    terraform tfbackend tfstate tfvars txt vars";
const MAX_LENGTH: usize = 63;
const FNV_OFFSET_BASIS: u32 = 0x811c_9dc5;
const FNV_PRIME: u32 = 0x0100_0193;

/// Joins the words of the directory, the variable files, the Terraform workspace and the state's location.
pub(super) fn derive(checkout: &Checkout, url: &str, environment: &Environment) -> String {
    let mut name = words(&of_directory(checkout, url));
    // Inferred files outside the module are selected only if it has a single environment.
    let is_distinctive = |choice, file: &str| {
        let evidence = environment.evidence.get(&choice);
        !file.starts_with("../") || evidence.is_none_or(|evidence| evidence.basis != Basis::Inferred)
    };
    let files = environment
        .variable_files
        .iter()
        .filter(|file| is_distinctive(Choice::VariableFiles, file))
        .map(|file| {
            let stem = file.trim_end_matches(".json").trim_end_matches(".tfvars");
            path_words(stem.trim_end_matches("/terraform"))
        });
    let workspace = environment
        .terraform_workspace
        .as_deref()
        .filter(|name| *name != "default");
    for part in files.chain(workspace.map(words)) {
        if !name.ends_with(&part) {
            name.extend(part);
        }
    }

    // The location of a state usually repeats the module and the environment, so only its new words are added.
    let backend = &environment.backend;
    let files = backend
        .files
        .iter()
        .filter(|file| is_distinctive(Choice::Backend, file));
    for location in files.chain(backend.location_settings()) {
        for word in words(location.trim_end_matches(".s3.tfbackend")) {
            if !is_listed(BACKEND_WORDS, &word) && !name.contains(&word) {
                name.push(word);
            }
        }
    }
    fit(name.join("-"))
}

/// The name of a directory's Workspace. No other directory of the repository has the same one.
pub(super) fn of_directory(checkout: &Checkout, url: &str) -> String {
    let repository = &checkout.repository;
    let names = repository
        .names
        .get_or_init(|| directory_names(&repository.modules, url));
    names
        .get(&checkout.path)
        .cloned()
        .unwrap_or_else(|| fit(path_words(&checkout.path).join("-")))
}

/// Appends an environment's label, if any, to the name of its directory. If the result is already in `taken`, it gets a hash
/// too. The new name is added to `taken`.
pub(super) fn of_environment(directory: &str, label: &[String], taken: &mut BTreeSet<String>) -> String {
    if label.is_empty() {
        return directory.to_owned();
    }

    let mut name = fit(format!("{directory}-{}", label.join("-")));
    while !taken.insert(name.clone()) {
        name = with_hash(&name, &format!("{directory}/{name}"));
    }
    name
}

/// Returns a unique name for each directory. A name normally omits [`GROUP_DIRECTORIES`]. If two names would then be equal,
/// they use the whole path, and if that is not enough, a hash.
fn directory_names(paths: &BTreeSet<String>, url: &str) -> BTreeMap<String, String> {
    let ambiguous = duplicates(paths.iter().map(|path| path_words(path)));
    let name = |path: &str| module_words(path, url, &ambiguous).join("-");
    let repeated = duplicates(paths.iter().map(|path| name(path)));

    let unique = |path: &String| match name(path) {
        name if repeated.contains(&name) => (path.clone(), with_hash(&name, path)),
        name => (path.clone(), fit(name)),
    };
    paths.iter().map(unique).collect()
}

fn duplicates<T: Ord>(items: impl Iterator<Item = T>) -> BTreeSet<T> {
    let mut seen = BTreeSet::new();
    items.filter_map(|item| seen.replace(item)).collect()
}

/// Shortens a name that is too long, and replaces an empty one.
fn fit(name: String) -> String {
    match name.len() {
        1..=MAX_LENGTH => name,
        _ => with_hash(&name, &name),
    }
}

/// Appends the FNV-1a hash of `identity`. A long name loses its beginning, which is the least specific part.
fn with_hash(name: &str, identity: &str) -> String {
    let hash = identity.bytes().fold(FNV_OFFSET_BASIS, |hash, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(FNV_PRIME)
    });
    let name = format!("{name}-{hash:08x}");

    let mut rest = name.trim_start_matches('-');
    while rest.len() > MAX_LENGTH {
        rest = rest.split_once('-').unwrap_or_default().1;
    }
    rest.to_owned()
}

/// The words of a directory's name. A module at the top of the repository is named after the repository. `ambiguous` has the
/// shortened paths that several modules share.
fn module_words(path: &str, url: &str, ambiguous: &BTreeSet<Vec<String>>) -> Vec<String> {
    if path.is_empty() || is_listed(GROUP_DIRECTORIES, path) {
        let repository = url
            .trim_end_matches('/')
            .rsplit(['/', ':'])
            .next()
            .unwrap_or_default();
        return [words(repository.trim_end_matches(".git")), words(path)].concat();
    }

    let short = path_words(path);
    if ambiguous.contains(&short) {
        words(path)
    } else {
        short
    }
}

/// Omits the parent directories that only group others. The last segment is always included.
fn path_words(path: &str) -> Vec<String> {
    let (parents, last) = path.rsplit_once('/').unwrap_or(("", path));
    let parents = parents
        .split('/')
        .filter(|parent| !is_listed(GROUP_DIRECTORIES, parent));
    parents.chain([last]).flat_map(words).collect()
}
