//! Decides which directories are root modules or Terragrunt units.

use std::collections::BTreeSet;

use ashlar_value::Dialect;

use crate::{
    create::{
        checkout::{Checkout, ancestors, file_name, parent},
        terragrunt,
        words::is_listed,
    },
    generated::relative_path,
};

/// Space-separated names of directories whose modules are not deployed.
const EXAMPLES: &str = ".terraform .terragrunt-cache _examples examples fixtures node_modules samples test-fixtures \
    test_fixtures testdata";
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
    /// The directories that contain the target of a symbolic link.
    linked: BTreeSet<String>,
}

/// Classifies each directory with a configuration at or below `top`. The whole repository is searched for calls and links to
/// those directories.
pub(super) fn discover(top: &Checkout) -> Vec<(Checkout, Role)> {
    let directories: Vec<_> = top.repository.modules.iter().map(|path| top.at(path)).collect();
    let mut uses = Uses::default();
    for directory in &directories {
        let outline = directory.outline(Dialect::OpenTofu);
        uses.called
            .extend(outline.calls.iter().filter_map(|call| directory.resolve(call)));
        let links = directory
            .own_files()
            .filter(|file| directory.directory.join(file).is_symlink());
        uses.linked
            .extend(links.filter_map(|link| Some(parent(&directory.resolve(link)?).to_owned())));
    }

    directories
        .into_iter()
        .filter(|directory| ancestors(&directory.path).any(|path| path == top.path))
        .map(|directory| {
            let role = classify(&directory, &relative_path(&top.path, &directory.path), &uses);
            (directory, role)
        })
        .collect()
}

/// Determines the role of one directory. `path` is relative to the directory that the user named, so that a search inside
/// `examples` does not skip everything.
fn classify(directory: &Checkout, path: &str, uses: &Uses) -> Role {
    let is_below = |names: &str| path.split('/').any(|name| is_listed(names, name));
    // A root module or unit can itself be called `templates` or `tests`, but the subdirectories of such a directory are
    // always skipped.
    let is_in_collection = parent(path)
        .split('/')
        .any(|name| is_listed("templates tests", name));
    if is_in_collection || is_below(EXAMPLES) {
        return Role::Skipped("example, template or test");
    }
    if terragrunt::is_unit(directory) {
        return Role::Unit;
    }

    let outline = directory.outline(Dialect::OpenTofu);
    let is_called = uses.called.contains(&directory.path);
    let is_library = path.split('/').any(|name| name.ends_with("modules"));
    let has_root_files = || {
        let suffixes = [".tfvars", ".tfvars.json", ".tfstate", ".terraform.lock.hcl"];
        directory
            .files()
            .any(|file| suffixes.iter().any(|suffix| file.ends_with(suffix)))
    };
    let is_linked = uses.linked.contains(&directory.path);
    let is_empty = outline.is_valid && !outline.has_content;

    if is_called && (is_library || !outline.has_backend) {
        Role::Skipped("child module")
    } else if is_empty && (!outline.has_backend || is_linked) {
        Role::Skipped("no resources, modules or outputs")
    } else if outline.has_backend {
        Role::Root
    } else if ancestors(path).any(is_possible_example) {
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
