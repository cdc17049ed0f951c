//! Decides which directories are root modules or Terragrunt units.

use std::collections::BTreeSet;

use ashlar_config::is_config;
use ashlar_value::Dialect;

use super::selection::Selection;
use crate::{
    create::{
        checkout::{Checkout, ancestors, file_name, parent},
        survey::{Survey, is_library},
        terragrunt,
        words::is_listed,
    },
    generated::relative_path,
};

/// Space-separated names of directories whose modules are not deployed.
const EXAMPLES: &str = ".terraform .terragrunt-cache __fixtures__ __mocks__ __snapshots__ __tests__ _examples examples \
    fixtures node_modules samples test-data test-fixtures test_data test_fixtures testdata";
/// Names of directories that usually hold examples, but can hold a real environment, such as `test`. Their modules are
/// deployed only if they have a backend.
const POSSIBLE_EXAMPLES: &str = "_example docs example fixture sample template templates test tests vendor";

pub(super) enum Role {
    Root,
    Unit,
    /// The directory gets no Workspace, for this reason.
    Skipped(&'static str),
}

/// The directories whose files other directories use.
#[derive(Default)]
struct Uses {
    /// The directories that a `module` block calls.
    called: BTreeSet<String>,
    /// Those, and the directories whose call is commented out.
    mentioned: BTreeSet<String>,
    /// The directories that contain the target of a symbolic link.
    linked: BTreeSet<String>,
}

/// Classifies each directory with a configuration in the selection. The whole repository is searched for calls and links to
/// those directories.
pub(super) fn discover(top: &Checkout, selection: &Selection, survey: &Survey) -> Vec<(Checkout, Role)> {
    let directories: Vec<_> = top.repository.modules.iter().map(|path| top.at(path)).collect();
    let mut uses = Uses::default();
    for directory in &directories {
        let outline = directory.outline(Dialect::OpenTofu);
        uses.called
            .extend(outline.calls.iter().filter_map(|call| directory.resolve(call)));
        uses.mentioned.extend(
            outline
                .mentioned
                .iter()
                .filter_map(|call| directory.resolve(call)),
        );
        let links = directory
            .own_files()
            .filter(|file| directory.directory.join(file).is_symlink());
        let targets = links.filter_map(|link| Some(parent(&directory.resolve(link)?).to_owned()));
        uses.linked
            .extend(targets.filter(|target| *target != directory.path));
    }

    directories
        .into_iter()
        .filter_map(|directory| {
            let path = relative_path(selection.top(&directory.path)?, &directory.path);
            let role = classify(&directory, &path, &uses, survey);
            Some((directory, role))
        })
        .collect()
}

/// Determines the role of one directory. `path` is relative to the directory that the user named, so that a search inside
/// `examples` does not skip everything.
fn classify(directory: &Checkout, path: &str, uses: &Uses, survey: &Survey) -> Role {
    let is_below = |names: &str| path.split('/').any(|name| is_listed(names, name));
    // A root module or unit can itself be called `templates` or `tests`, but the subdirectories of such a directory are
    // always skipped.
    let is_in_collection = parent(path)
        .split('/')
        .any(|name| is_listed("templates tests", name));
    let is_declared = survey.projects(&directory.path).next().is_some();
    if !is_declared && (is_in_collection || is_below(EXAMPLES)) {
        return Role::Skipped("example, template or test");
    }
    if terragrunt::is_unit(directory) {
        return Role::Unit;
    }

    let outline = directory.outline(Dialect::OpenTofu);
    let is_called = uses.called.contains(&directory.path);
    let is_library = is_library(path);
    let has_root_files = || {
        let suffixes = [".tfvars", ".tfvars.json", ".tfstate", ".terraform.lock.hcl"];
        directory
            .files()
            .any(|file| suffixes.iter().any(|suffix| file.ends_with(suffix)))
    };
    let is_linked = uses.linked.contains(&directory.path);
    let is_empty = outline.is_valid && !outline.has_content;
    let is_override = |file: &str| {
        file.split('.')
            .next()
            .is_some_and(|stem| stem == "override" || stem.ends_with("_override"))
    };
    let has_only_overrides = directory
        .own_files()
        .filter(|file| is_config(file, Dialect::OpenTofu))
        .all(is_override);
    let is_inside_root = ancestors(&directory.path)
        .skip(1)
        .any(|path| survey.roots.contains(path));
    // The names in DIR itself do not count, but they show whether `test` is an environment.
    let mut searched = ancestors(&directory.path).take(path.split_terminator('/').count());

    if is_called && (is_library || !outline.has_backend) && !(is_declared && outline.configures_providers) {
        Role::Skipped("child module")
    } else if has_only_overrides {
        Role::Skipped("only override files")
    } else if is_linked && outline.is_valid && !outline.manages {
        Role::Skipped("files that other modules link to")
    } else if is_empty && !outline.has_backend {
        Role::Skipped("no resources, modules or outputs")
    } else if outline.has_backend || is_declared {
        Role::Root
    } else if is_linked && !has_root_files() {
        Role::Skipped("files that other modules link to")
    } else if uses.mentioned.contains(&directory.path)
        || (is_inside_root && outline.requires_variables && !has_root_files())
    {
        Role::Skipped("unused child module")
    } else if searched.any(is_possible_example) {
        Role::Skipped("example, template or test")
    } else if is_library {
        Role::Skipped("reusable module without a backend")
    } else if !outline.is_valid
        || outline.configures_providers
        || !outline.requires_variables
        || has_root_files()
    {
        Role::Root
    } else {
        Role::Skipped("no backend, provider block or variable file")
    }
}

/// Whether the last directory of `path` has a name such as `test`, and is not in a directory of environments.
fn is_possible_example(path: &str) -> bool {
    is_listed(POSSIBLE_EXAMPLES, file_name(path))
        && !is_listed("env environments envs live stages", file_name(parent(path)))
}

pub(super) fn is_example(path: &str) -> bool {
    path.split('/')
        .any(|name| is_listed(EXAMPLES, name) || is_listed("templates tests", name))
}

/// Whether the last name of `path` affects the roles of the directories below it.
pub(super) fn is_special(path: &str) -> bool {
    let name = file_name(path);
    is_library(name) || is_example(name) || is_possible_example(path)
}
