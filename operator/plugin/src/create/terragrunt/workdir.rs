//! The directory in which Terragrunt runs Terraform: the module, and the files that Terragrunt adds to it.
//!
//! A *unit* is a directory with a `terragrunt.hcl`. To convert a unit to a Workspace, the plugin models the working
//! directory in memory, and the added files become `spec.source.extraFiles`.
//!
//! A file that cannot be included in the manifest, for example because it may contain a secret, is *withheld*. A
//! *guard* then takes its place: a required variable without a value, which stops the Workspace from planning an
//! incomplete configuration.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_config::{Files, is_config};
use ashlar_value::Dialect;

use super::{
    paths::{self, AUTOINCLUDE_FILE, CONFIG_FILE},
    unit::{Unit, strings},
};
use crate::{
    create::{checkout::Checkout, note::Note, values::is_automatic, words::words},
    generated::relative_path,
    paths::with_slashes,
};

const LOCK_FILE: &str = ".terraform.lock.hcl";
/// The limit for one entry of `spec.source.extraFiles`.
const MAX_CHARACTERS: usize = 262_144;
/// Files of the unit that the module is assumed not to read.
const UNUSED_SUFFIXES: [&str; 5] = [".hcl", ".md", ".tfstate", ".tfstate.backup", "state.json"];

pub(super) struct Workdir {
    /// `None` if the checkout does not have the module.
    pub(super) module: Option<Checkout>,
    /// The files that Terragrunt adds to the module, by path. They become `spec.source.extraFiles`.
    pub(super) files: BTreeMap<String, String>,
    /// Whether all configuration files are known.
    pub(super) is_complete: bool,
    /// The required variables that [`Self::withhold`] has added, which exist only to prevent a plan.
    pub(super) guards: BTreeSet<String>,
}

impl Workdir {
    pub(super) fn new(module: Option<Checkout>) -> Self {
        Self {
            is_complete: module.is_some(),
            module,
            files: BTreeMap::new(),
            guards: BTreeSet::new(),
        }
    }

    pub(super) fn contains(&self, file: &str) -> bool {
        self.files.contains_key(file) || self.module.as_ref().is_some_and(|module| module.tracks(file))
    }

    pub(super) fn read(&self, file: &str) -> Option<String> {
        self.files
            .get(file)
            .cloned()
            .or_else(|| paths::read(&self.module.as_ref()?.directory.join(file)))
    }

    /// The known files that are not in a subdirectory.
    pub(super) fn names(&self) -> BTreeSet<&str> {
        let names = self
            .module
            .iter()
            .flat_map(Checkout::files)
            .chain(self.files.keys().map(String::as_str));
        names.filter(|name| !name.contains('/')).collect()
    }

    pub(super) fn config_files(&self, dialect: Dialect) -> Files {
        let names = self.names().into_iter().filter(|name| is_config(name, dialect));
        names
            .filter_map(|name| Some((name.into(), self.read(name)?.into())))
            .collect()
    }

    pub(super) fn add(&mut self, file: &str, text: String, notes: &mut Vec<Note>) {
        if !is_valid_name(file) {
            self.withhold(
                file,
                "has a path that spec.source.extraFiles does not allow",
                notes,
            );
        } else if text.chars().count() > MAX_CHARACTERS {
            self.withhold(file, "is too large for spec.source.extraFiles", notes);
        } else {
            self.files.insert(file.to_owned(), text);
        }
    }

    /// Adds a required variable in place of a file, so that the Workspace cannot plan without that file.
    pub(super) fn withhold(&mut self, file: &str, reason: &str, notes: &mut Vec<Note>) {
        let variable = format!("missing_file_{}", words(file).join("_"));
        self.is_complete &= !is_config(file, Dialect::OpenTofu);
        self.files.remove(file);
        self.files.insert(
            format!("{variable}.tf"),
            format!("# Remove this entry of extraFiles once the Workspace has the missing file.\nvariable \"{variable}\" {{}}\n"),
        );

        notes.push(Note::need(
            format!("file: {file}"),
            format!(
                "The file {file} is missing, because it {reason}. Add it to spec.source.extraFiles or to the \
                 module, with variables for any secrets. Then remove the entry {variable}.tf, which prevents a plan."
            ),
        ));
        self.guards.insert(variable);
    }

    /// Finds the absolute paths in `text` that point into the checkout, and makes them relative to the module. Returns
    /// `None` if the text has such a path, but the module is in another repository.
    pub(super) fn relocate(&self, unit: &Unit, text: &str) -> Option<String> {
        let root = &with_slashes(&unit.checkout.repository.root)?;
        if unit.trace.has_literal_root {
            return Some(text.to_owned());
        }

        // On Windows, the root can also have backslashes.
        let text = &text.replace(unit.checkout.repository.root.to_str()?, root);
        let is_name = |character: char| character.is_alphanumeric() || "._-".contains(character);
        let mut relocated = String::new();
        let mut end = 0;
        for (start, _) in text.match_indices(root.as_str()) {
            // A short root such as `/app` also occurs inside other paths and URLs, such as `/application`. Skip those.
            let before = &text[..start];
            let after = &text[start + root.len()..];
            if before.ends_with(is_name) || before.ends_with(":/") || after.starts_with(is_name) {
                continue;
            }

            let upward = relative_path(&self.module.as_ref()?.path, "");
            relocated.extend([
                &text[end..start],
                if upward.is_empty() { "." } else { upward.as_str() },
            ]);
            end = start + root.len();
        }
        Some(relocated + &text[end..])
    }

    /// Adds the unit's files, because Terragrunt copies the unit's directory over the module.
    pub(super) fn copy_unit(&mut self, unit: &Unit, notes: &mut Vec<Note>) {
        let checkout = unit.checkout;
        if self
            .module
            .as_ref()
            .is_some_and(|module| module.path == checkout.path)
        {
            return;
        }

        let mut skipped = Vec::new();
        let copied: Vec<_> = checkout
            .files()
            .filter(|file| is_copied(unit, self.module.as_ref(), file))
            .collect();
        for file in copied {
            let path = checkout.directory.join(file);
            let is_unused = file != LOCK_FILE && UNUSED_SUFFIXES.iter().any(|suffix| file.ends_with(suffix));
            match checkout
                .read(file)
                .ok()
                .filter(|_| paths::is_public(checkout, &path))
            {
                _ if is_unused && !self.contains(file) => skipped.push(file),
                Some(text) => self.add(file, text, notes),
                // A variable file such as `terraform.tfvars` needs no guard, because its variables are reported as
                // missing inputs.
                None if is_automatic(file) => {}
                None => self.withhold(
                    file,
                    "is not text, has uncommitted changes, or has a Git filter",
                    notes,
                ),
            }
        }

        if !skipped.is_empty() {
            notes.push(Note::info(format!(
                "If the module reads these files of the unit, add them to spec.source.extraFiles: {}.",
                skipped.join(", ")
            )));
        }

        for file in paths::names(&checkout.directory) {
            if is_config(&file, Dialect::OpenTofu) && !checkout.tracks(&file) && is_copied(unit, None, &file)
            {
                self.withhold(
                    &file,
                    "is in the unit's directory, but Git does not track it",
                    notes,
                );
            }
        }
    }
}

/// Whether Terragrunt copies this file of the unit to the working directory.
fn is_copied(unit: &Unit, module: Option<&Checkout>, file: &str) -> bool {
    let is_listed =
        |list: &str| strings(&unit.rendered["terraform"][list]).any(|pattern| matches(pattern, file));
    let is_hidden = file != LOCK_FILE && file.split('/').any(|segment| segment.starts_with('.'));
    let is_of_other_unit = file
        .match_indices('/')
        .any(|(end, _)| unit.checkout.tracks(&format!("{}/{CONFIG_FILE}", &file[..end])));
    let is_of_module = module.is_some_and(|module| {
        module.directory.starts_with(&unit.checkout.directory)
            && unit.checkout.directory.join(file).starts_with(&module.directory)
    });

    ![CONFIG_FILE, AUTOINCLUDE_FILE].contains(&file)
        && !is_of_other_unit
        && !is_of_module
        && !is_listed("exclude_from_copy")
        && (!is_hidden || is_listed("include_in_copy"))
}

/// Whether a glob pattern matches a file or one of its parent directories.
fn matches(pattern: &str, file: &str) -> bool {
    let escaped = regex::escape(pattern.trim_start_matches("./").trim_end_matches('/'));
    let wildcards = [
        (r"\*\*/", "(.*/)?"),
        (r"\*\*", ".*"),
        (r"\*", "[^/]*"),
        (r"\?", "[^/]"),
    ];
    let pattern = wildcards
        .iter()
        .fold(escaped, |pattern, (glob, regex)| pattern.replace(glob, regex));
    regex::Regex::new(&format!("^{pattern}(/|$)")).is_ok_and(|pattern| pattern.is_match(file))
}

fn is_valid_name(file: &str) -> bool {
    file.split('/').all(|segment| {
        !matches!(segment, "" | ".")
            && !segment.starts_with("..")
            && segment
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
    })
}
