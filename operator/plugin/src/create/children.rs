//! Adds the local child modules to a root module, and notes what any of the modules needs in order to load and plan.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    checkout::{Checkout, ancestors},
    module::RootModule,
    needs::SourcePath,
    note::{Note, abridge},
    outline::Outline,
};
use crate::{generated::relative_path, paths::is_rooted};

/// What the modules refer to and the operator would not find. Paths are relative to the root module.
#[derive(Default)]
struct Lacking {
    modules: BTreeSet<String>,
    files: BTreeSet<String>,
    /// The first error of each invalid child module.
    errors: Vec<String>,
    uses_local_exec: bool,
    calls_private_modules: bool,
}

/// `extra_files` are the files that the Workspace adds to the root module's directory.
pub(super) fn add(
    module: &mut RootModule,
    root: &Checkout,
    outline: &Outline,
    extra_files: &BTreeMap<String, String>,
    notes: &mut Vec<Note>,
) {
    let mut lacking = Lacking::default();
    lacking.add(root, root, outline);
    for (path, child) in root.descendants(outline, module.dialect) {
        lacking.add(root, &root.at(&path), &child);

        let path = relative_path(&root.path, &path);
        lacking
            .errors
            .extend(child.error.iter().map(|error| format!("{path}/{error}")));
        module
            .pins
            .extend(child.pins.iter().map(|pin| format!("{path}/{pin}")));
        module.reads_workspace |= child.reads_workspace;
        module.usage.add_child(&child.usage);
    }

    let is_extra = |path: &String| {
        extra_files
            .keys()
            .any(|file| ancestors(file).any(|own| own == path))
    };
    lacking.modules.retain(|path| !is_extra(path));
    lacking.files.retain(|path| !is_extra(path));
    notes.extend(lacking.notes());
}

impl Lacking {
    fn add(&mut self, root: &Checkout, directory: &Checkout, outline: &Outline) {
        self.uses_local_exec |= outline.uses_local_exec;
        self.calls_private_modules |= outline.calls_private_modules;

        // A path that leaves the repository has no other form.
        let shown = |start: &Checkout, path: &str| {
            if start.path == root.path {
                path.trim_start_matches("./").to_owned()
            } else {
                relative_path(&root.path, &format!("{}/{path}", start.path))
            }
        };
        for call in &outline.calls {
            if directory
                .resolve(call)
                .is_none_or(|path| !root.repository.modules.contains(&path))
            {
                self.modules.insert(shown(directory, call));
            }
        }

        for file in &outline.usage.files {
            let (start, path) = (
                if matches!(file, SourcePath::InModule(_)) {
                    directory
                } else {
                    root
                },
                file.text(),
            );
            let is_tracked = |path: String| {
                root.repository.files.contains(&path) || root.at(&path).files().next().is_some()
            };
            if !start.resolve(path).is_some_and(is_tracked) && !path.starts_with('~') && !is_rooted(path) {
                self.files.insert(shown(start, path));
            }
        }
    }

    fn notes(self) -> Vec<Note> {
        let (modules, files) = (Vec::from_iter(self.modules), Vec::from_iter(self.files));
        let notes = [
            (
                !modules.is_empty(),
                format!("child modules: {}", abridge(&modules)),
                format!(
                    "Git tracks no module in {}. Commit each one, or change its source to a Git URL. For a submodule, set \
                     spec.source.git.recurseSubmodules.",
                    modules.join(", ")
                ),
            ),
            (
                !self.errors.is_empty(),
                "valid child modules".to_owned(),
                format!("A child module does not load: {}.", abridge(&self.errors)),
            ),
            (
                !files.is_empty(),
                format!("files: {}", abridge(&files)),
                format!(
                    "The module refers to files that Git does not track: {}. Commit them, or add them to spec.source.extraFiles.",
                    files.join(", ")
                ),
            ),
            (
                self.uses_local_exec,
                "allowLocalExec".to_owned(),
                "The module has a local-exec provisioner. An administrator must set allowLocalExec in the chart.".to_owned(),
            ),
            (
                self.calls_private_modules,
                "credentials: child modules".to_owned(),
                "A child module comes from SSH or a private registry. Add its host to spec.moduleCredentials.".to_owned(),
            ),
        ];
        let needed = notes.into_iter().filter(|(is_needed, ..)| *is_needed);
        needed
            .map(|(_, summary, text)| Note::need(summary, text))
            .collect()
    }
}
