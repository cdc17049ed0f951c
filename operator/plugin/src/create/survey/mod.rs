//! Reads what a whole repository shows about the use of its root modules. Each command does that once.
//!
//! | Module | Source of evidence |
//! |---|---|
//! | `atlantis` | The projects that `atlantis.yaml` declares |
//! | `script` | The options and variables that CI, Makefiles and other scripts pass to Terraform |
//! | `dialect` | The signs of Terraform and OpenTofu near a root |

mod atlantis;
mod dialect;
mod script;

use std::{collections::BTreeSet, rc::Rc};

use ashlar_value::Dialect;
use regex::Regex;

pub(super) use self::{
    atlantis::Project,
    dialect::{DialectChoice, LOCK_FILE, OPENTOFU_PROVIDER},
    script::{Passing, Script},
};
use super::{
    backend,
    checkout::{Checkout, ancestors, file_name, parent},
    evidence::Evidence,
    glob,
    infer::{Directory, Tree, is_variable_file, may_have_settings},
    note::Note,
    values::{assignments, backend_assignments},
    words::{is_listed, words},
};
use crate::generated::relative_path;

/// Larger files are data, and not scripts or settings.
const MAX_FILE_SIZE: u64 = 512 * 1024;
const SCRIPT_WORDS: &str = "tofu|terraform|TF_VAR_|TF_WORKSPACE|var-file|backend-config";

pub(super) struct Survey {
    pub(super) tree: Tree,
    /// The directories that have a backend or a provider block, and so are probably root modules.
    pub(super) roots: BTreeSet<String>,
    projects: Vec<Project>,
    scripts: Vec<Rc<Script>>,
    /// Each directory with a lock file, and the program that wrote it.
    locks: Vec<(String, Dialect)>,
}

impl Survey {
    pub(super) fn read(checkout: &Checkout, notes: &mut Vec<Note>) -> Self {
        let top = checkout.at("");
        let projects = atlantis::read(&top, notes);
        let is_root = |path: &&String| {
            let outline = top.at(path).outline(Dialect::OpenTofu);
            outline.has_backend
                || (outline.manages && outline.configures_providers && !is_library(path))
                || projects.iter().any(|project| project.directory == **path)
        };
        let roots = top.repository.modules.iter().filter(is_root).cloned().collect();
        let tree = read_tree(&top, &roots);

        Self {
            scripts: read_scripts(&top, &tree, &roots),
            locks: dialect::read_locks(&top),
            tree,
            projects,
            roots,
        }
    }

    pub(super) fn projects<'a>(&'a self, root: &'a str) -> impl Iterator<Item = &'a Project> {
        self.projects
            .iter()
            .filter(move |project| project.directory == root)
    }

    /// The scripts and documents that may concern a root, from the nearest to the farthest.
    pub(super) fn scripts(&self, root: &str) -> Vec<Rc<Script>> {
        let scripts = self.near(root).into_iter().map(|(_, script)| script);
        scripts.filter(|script| script.may_run(root)).cloned().collect()
    }

    /// The dialect that is declared for a root, or else the one that the repository suggests.
    pub(super) fn dialect(&self, root: &Checkout, option: Option<Dialect>) -> DialectChoice {
        let project = || self.projects(&root.path).find_map(|project| project.dialect);
        match (option, project()) {
            (Some(dialect), _) => DialectChoice::new(dialect, Evidence::of_options()),
            (None, Some(dialect)) => DialectChoice::new(dialect, Evidence::declared(atlantis::FILE)),
            (None, None) => {
                let mut near = self.near(&root.path);
                near.retain(|(_, script)| script.may_run(&root.path));
                dialect::infer(&root.path, &near, &self.scripts, &self.locks)
            }
        }
    }

    /// The scripts outside the branches of other roots, with the number of steps up to the ancestor that contains each.
    fn near(&self, root: &str) -> Vec<(usize, &Rc<Script>)> {
        let has_root = |directory: &str| {
            let prefix = format!("{directory}/");
            let next = self.roots.range(prefix.clone()..).next();
            self.roots.contains(directory) || next.is_some_and(|next| next.starts_with(&prefix))
        };
        let distance = |script: &Script| {
            for directory in ancestors(parent(&script.path)) {
                if let Some(distance) = ancestors(root).position(|ancestor| ancestor == directory) {
                    return Some(distance);
                }
                // CI keeps its files in a hidden directory, which sometimes has a root of its own.
                if has_root(directory) && !directory.starts_with('.') && !script.names(root) {
                    break;
                }
            }
            None
        };

        // Each project has the part of `atlantis.yaml` that concerns it.
        let scripts = self
            .scripts
            .iter()
            .filter(|script| self.projects.is_empty() || script.path != atlantis::FILE);
        let mut near: Vec<_> = scripts
            .filter_map(|script| Some((distance(script)?, script)))
            .collect();
        let projects = self.projects.iter().filter(|project| project.directory == root);
        near.extend(projects.map(|project| (0, &project.script)));
        near.sort_by_key(|(distance, _)| *distance);
        near
    }
}

pub(super) fn is_library(path: &str) -> bool {
    path.split('/').any(|name| name.ends_with("modules"))
}

fn is_small(top: &Checkout, file: &str) -> bool {
    top.directory
        .join(file)
        .metadata()
        .is_ok_and(|metadata| metadata.len() <= MAX_FILE_SIZE)
}

fn read_tree(top: &Checkout, roots: &BTreeSet<String>) -> Tree {
    let mut tree = Tree::default();
    for path in &top.repository.modules {
        let outline = top.at(path).outline(Dialect::OpenTofu);
        if roots.contains(path) || (!outline.only_declares && !is_library(path)) {
            tree.add_directory(path, Directory::Root);
        } else if !outline.only_declares {
            tree.add_directory(path, Directory::Other);
        }
    }

    for file in &top.repository.files {
        if file.ends_with(".tftest.hcl") && !top.repository.modules.contains(parent(file)) {
            tree.add_directory(parent(file), Directory::Other);
        }
        if may_have_settings(file) && (is_variable_file(file) || is_small(top, file)) {
            // An invalid file is reported later, and only if a Workspace uses it.
            let values = assignments(top, [file]).or_else(|_| backend_assignments(top, file));
            tree.files
                .insert(file.clone(), values.unwrap_or_default().into_keys().collect());
        }
    }
    tree
}

fn read_scripts(top: &Checkout, tree: &Tree, roots: &BTreeSet<String>) -> Vec<Rc<Script>> {
    let found = top
        .git(&["grep", "--no-color", "-lIizE", SCRIPT_WORDS])
        .unwrap_or_default();
    let versions = top
        .files()
        .filter(|file| script::is_version_file(file_name(file)));
    let files: BTreeSet<_> = found.split_terminator('\0').chain(versions).collect();

    let is_example = |file: &str| {
        let directories = words(parent(file));
        directories
            .iter()
            .any(|word| is_listed("example examples fixtures testdata tests vendor", word))
    };
    files
        .into_iter()
        .filter(|file| script::is_script(file) && !is_example(file) && is_small(top, file))
        .filter_map(|file| {
            let mut script = Script::parse(file, &top.read_lossy(file).ok()?, roots);
            add_passed_files(&mut script, top, tree);
            Some(Rc::new(script))
        })
        .collect()
}

/// Looks up the files that a script passes with `-var-file` and `-backend-config`.
fn add_passed_files(script: &mut Script, top: &Checkout, tree: &Tree) {
    for pattern in &script.variable_files {
        let is_computed = !file_name(pattern).contains('.');
        script.computes_variable_file |= is_computed;
        script.supplies_variable_file |= !is_computed && is_untracked(top, pattern);
        script.variables_in_files.extend(shared_names(tree, pattern));
    }
    for pattern in &script.backend_files {
        let locates_state = shared_names(tree, pattern)
            .iter()
            .any(|name| backend::is_location(name));
        script.supplies_backend |= locates_state || is_untracked(top, pattern);
    }
}

/// Whether a script computes the whole name of a file, or Git tracks no file with such a name.
fn is_untracked(top: &Checkout, pattern: &str) -> bool {
    let name = file_name(pattern);
    let is_tracked = |name: Regex| top.files().any(|file| name.is_match(file_name(file)));
    !name.contains('.') || !glob::compile(name.split('*'), ".*").is_some_and(is_tracked)
}

/// The names that the matching files outside modules set. The script's directory is unknown, so any can precede the path.
fn shared_names(tree: &Tree, pattern: &str) -> Vec<String> {
    let path = glob::compile(format!("*/{}", relative_path("", pattern)).split('*'), ".*");
    let matches = |file: &str| {
        path.as_ref()
            .is_some_and(|path| path.is_match(&format!("/{file}")))
    };
    let is_shared =
        |file: &str| !ancestors(parent(file)).any(|path| !path.is_empty() && tree.is_module(path));
    let files = tree
        .files
        .iter()
        .filter(|(file, _)| matches(file) && is_shared(file));
    files.flat_map(|(_, names)| names.iter().cloned()).collect()
}
