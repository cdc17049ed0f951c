//! Derives the default name. Stacks need different names, or the manifest of one replaces the Workspace of another.

use anyhow::ensure;
use ashlar_config::is_config;
use ashlar_value::Dialect;

use super::{checkout::Checkout, environment::Environment};
use crate::plugin::generated::relative_path;

/// Directories that only group modules or variable files.
const GROUP_DIRECTORIES: &str = "env environments envs stacks terraform tfvars vars";
/// Words that do not distinguish one backend file or state key from another.
const BACKEND_WORDS: &str = "azurerm backend backends conf config env environments envs gcs hcl json stacks terraform \
    tfbackend tfstate tfvars vars";
const MAX_LENGTH: usize = 63;

pub(super) fn derive(checkout: &Checkout, url: &str, environment: &Environment) -> anyhow::Result<String> {
    let mut name = module_words(checkout, url);
    let files = environment.variable_files.iter().map(|file| {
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
    // The location of a state usually repeats the module and the environment.
    let backend = &environment.backend;
    for location in backend.files.iter().chain(backend.location_settings()) {
        for word in words(location.trim_end_matches(".s3.tfbackend")) {
            if !is_listed(BACKEND_WORDS, &word) && !name.contains(&word) {
                name.push(word);
            }
        }
    }
    let name = name.join("-");
    ensure!(
        (1..=MAX_LENGTH).contains(&name.len()),
        "Failed to derive a short name for the Workspace. Pass --name."
    );
    Ok(name)
}

/// Returns the words of the module's name. Uses the whole path if another module has the same shortened path.
fn module_words(checkout: &Checkout, url: &str) -> Vec<String> {
    let path = checkout.path.as_str();
    if path.is_empty() || is_listed(GROUP_DIRECTORIES, path) {
        let repository = url
            .trim_end_matches('/')
            .rsplit(['/', ':'])
            .next()
            .unwrap_or_default();
        return [words(repository.trim_end_matches(".git")), words(path)].concat();
    }
    let short = path_words(path);
    let is_ambiguous = checkout
        .tracked
        .iter()
        .filter(|file| is_config(file, Dialect::OpenTofu))
        .filter_map(|file| file.rsplit_once('/'))
        .any(|(directory, _)| path_words(&relative_path("", &format!("{path}/{directory}"))) == short);
    if is_ambiguous { words(path) } else { short }
}

/// Omits the parent directories that only group others. The last segment is always included.
fn path_words(path: &str) -> Vec<String> {
    let (parents, last) = path.rsplit_once('/').unwrap_or(("", path));
    let parents = parents
        .split('/')
        .filter(|parent| !is_listed(GROUP_DIRECTORIES, parent));
    parents.chain([last]).flat_map(words).collect()
}

pub(super) fn words(text: &str) -> Vec<String> {
    text.split(|character: char| !character.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_ascii_lowercase)
        .collect()
}

fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}
