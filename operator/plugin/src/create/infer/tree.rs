//! The directories and files of a repository, as far as inference looks at them.

use std::collections::{BTreeMap, BTreeSet};

use super::label::is_generic;
use crate::create::{
    checkout::{ancestors, file_name, parent},
    words::{is_listed, words},
};

/// The content of a directory that has configuration files.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::create) enum Directory {
    /// It may be a root module or a Terragrunt unit.
    Root,
    /// It has a child module, an example or tests.
    Other,
}

/// All paths are relative to the root of the repository.
#[derive(Default)]
pub(in crate::create) struct Tree {
    /// The files that may have variables or backend settings, and the names that each sets. An invalid file sets none.
    pub(in crate::create) files: BTreeMap<String, BTreeSet<String>>,
    modules: BTreeSet<String>,
    /// The directories that are or contain a root.
    branches: BTreeSet<String>,
}

/// A file that a root can reach.
pub(super) struct Reached<'a> {
    pub(super) path: &'a str,
    pub(super) names: &'a BTreeSet<String>,
    /// The nearest ancestor of the root that contains the file, or else the root itself.
    pub(super) ancestor: &'a str,
    /// The number of steps from the root up to that directory.
    pub(super) distance: usize,
    /// Whether the way to the file passes through a directory such as `envs` that contains another root.
    pub(super) is_hidden: bool,
}

impl Tree {
    pub(in crate::create) fn add_directory(&mut self, path: &str, directory: Directory) {
        self.modules.insert(path.to_owned());
        if directory == Directory::Root {
            self.branches.extend(ancestors(path).map(str::to_owned));
        }
    }

    pub(in crate::create) fn is_module(&self, path: &str) -> bool {
        self.modules.contains(path)
    }

    /// The files in a root, in its ancestors and in their subdirectories. The way down from an ancestor never passes
    /// through a module. If it passes through a directory that contains another root, the file is omitted or hidden.
    pub(super) fn reach<'a>(&'a self, root: &'a str) -> impl Iterator<Item = Reached<'a>> {
        self.files.iter().filter_map(move |(path, names)| {
            let mut is_hidden = false;
            for directory in ancestors(parent(path)) {
                if let Some(distance) = ancestors(root).position(|ancestor| ancestor == directory) {
                    return Some(Reached {
                        path,
                        names,
                        ancestor: directory,
                        distance,
                        is_hidden,
                    });
                }
                let is_branch = self.branches.contains(directory);
                if self.modules.contains(directory) || (is_branch && !is_generic(file_name(directory))) {
                    break;
                }
                is_hidden |= is_branch;
            }
            None
        })
    }
}

pub(in crate::create) fn is_variable_file(file: &str) -> bool {
    file.trim_end_matches(".json").ends_with(".tfvars")
}

/// Whether the path of a file suggests that it has variables or backend settings.
pub(in crate::create) fn may_have_settings(file: &str) -> bool {
    let name = file_name(file);
    let Some((stem, extension)) = name.rsplit_once('.') else {
        return false;
    };
    let is_foreign = name.starts_with('.')
        || name.starts_with("terragrunt.")
        || [".tf", ".tofu", ".tftest", ".tofutest", ".pkr"]
            .iter()
            .any(|suffix| stem.ends_with(suffix));
    let has_word = |list| words(file).iter().any(|word| is_listed(list, word));

    is_variable_file(file)
        || is_listed("backend tfbackend", extension)
        || (!is_foreign && is_listed("cfg conf config hcl ini tfconfig tfvar vars", extension))
        || (extension == "txt" && file.contains("backend"))
        || (extension == "json"
            && !is_foreign
            && has_word("backend backends env environments envs tfvars variables vars"))
}
