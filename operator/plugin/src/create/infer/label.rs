//! Derives the environment that a variable file or backend file is for from its path.
//!
//! The *label* of a file is the words of its path that are neither generic nor part of the module's path. For example,
//! `vars/prod-eu.tfvars` has the label `prod eu`.
//!
//! A *layer* is a file that several environments share. Its label omits the last word, such as `common`. A layer
//! applies to every environment whose label has all the words of the layer's label.
//!
//! For example, `prod/common.tfvars` is a layer with the label `prod`, so it applies to both `prod eu` and `prod us`.

use std::collections::BTreeSet;

use super::{
    Subject,
    candidates::{Candidate, Relation},
};
use crate::create::{
    checkout::{file_name, parent},
    words::{is_listed, words},
};

/// Words that describe a file or directory, and not an environment.
const GENERIC_WORDS: &str = "auto azurerm backend backends cfg conf config configs configuration env environment \
    environments envs etc gcs hcl ini inputs json parameters params projects s3 settings stages state terraform tf tfbackend tfbackends \
    tfconfig tfstate tfvar tfvars txt values var variables vars workspace workspaces";
/// Names of the files that several environments share.
const SHARED_WORDS: &str = "all base common default defaults global globals shared";

/// A candidate file with its label.
pub(super) struct Labelled<'a> {
    pub(super) candidate: &'a Candidate,
    pub(super) label: Vec<String>,
    /// The last part of the path that contributed to the label, as it is written.
    pub(super) spelling: Option<&'a str>,
    /// Whether the file applies to every environment whose label includes its own.
    pub(super) is_layer: bool,
}

impl Labelled<'_> {
    /// Whether a file such as `shared.tfvars` is for several environments, and not for one with that name.
    fn is_shared(&self, subject: &Subject, files: &[Self]) -> bool {
        let own = self.candidate;
        // A file is sufficient if it alone sets every required variable that has no value yet.
        let is_sufficient = |file: &Candidate| {
            !subject.unset.is_empty() && subject.unset.iter().all(|name| file.names.contains(name))
        };
        // Another file replaces this one if it is in the same directory and sets the same variables, or if each of the
        // two is sufficient. The files are then alternatives, so this file is for one environment.
        let replaces = |other: &Candidate| {
            let is_sibling = other.file != own.file && parent(&other.file) == parent(&own.file);
            let is_alike = other.relation == own.relation && other.kind == own.kind;
            let sets_the_same =
                own.names.is_subset(&other.names) || (is_sufficient(own) && is_sufficient(other));
            is_sibling && is_alike && sets_the_same
        };

        if !self.has_shared_name() || self.has_own_state(subject, files) {
            return false;
        }
        // Unlike `default` or `global`, these words are never the name of an environment.
        let is_always_shared = self
            .label
            .last()
            .is_some_and(|word| is_listed("common defaults globals", word));
        is_always_shared || own.names.is_empty() || !files.iter().any(|other| replaces(other.candidate))
    }

    /// Whether the file's label has a state of its own, which shows that it is an environment. That is so if a backend file
    /// has the same label, or if the label is `default` and the module uses `terraform.workspace`.
    pub(super) fn has_own_state(&self, subject: &Subject, files: &[Self]) -> bool {
        let backends = || {
            files
                .iter()
                .filter(|file| file.candidate.is_backend() && !file.is_layer)
        };
        // A backend file with a name such as `global` may hold shared settings. It selects a state only if a backend
        // file with another label sets the same arguments, because the two are then alternatives.
        let selects_state = |own: &Self| {
            !own.has_shared_name()
                || backends()
                    .any(|other| other.label != own.label && other.candidate.names == own.candidate.names)
        };

        let is_default_workspace = subject.reads_workspace && self.label == ["default"];
        is_default_workspace
            || backends().any(|backend| backend.key() == self.key() && selects_state(backend))
    }

    /// Whether one label extends the other, as with `prod` and `prod.secrets`.
    pub(super) fn is_nested(&self, other: &Self) -> bool {
        let extends = |long: &[String], short: &[String]| {
            (1..long.len()).contains(&short.len()) && short.iter().all(|word| long.contains(word))
        };
        extends(&self.label, &other.label) || extends(&other.label, &self.label)
    }

    /// Whether this variable file may also belong to the environment that the file `seed` defines, although its label differs.
    pub(super) fn may_complement(&self, seed: &Self, subject: &Subject, files: &[Self]) -> bool {
        if self.is_layer || self.candidate.is_backend() {
            return false;
        }

        let own = &self.candidate.names;
        let other = &seed.candidate.names;
        // There are two ways to be related. With nested labels, such as `prod` and `prod secrets`, the files must set
        // different variables, unless the seed is known to be an environment. Otherwise this file must have a name such
        // as `shared`, and set a variable that the seed does not.
        let is_related = if self.is_nested(seed) {
            own.is_disjoint(other) || seed.has_own_state(subject, files)
        } else {
            self.has_shared_name() && self.key() != seed.key() && !own.is_subset(other)
        };
        is_related && !self.has_own_state(subject, files)
    }

    /// Identifies the environment, whatever the order of the words.
    pub(super) fn key(&self) -> Vec<&String> {
        sorted(&self.label)
    }

    /// Whether the label is empty, or ends with one of [`SHARED_WORDS`].
    pub(super) fn has_shared_name(&self) -> bool {
        self.label.last().is_none_or(|word| is_listed(SHARED_WORDS, word))
    }

    /// Whether the file belongs to the environment with this label.
    pub(super) fn applies_to(&self, label: &[String]) -> bool {
        if self.is_layer {
            self.label.iter().all(|word| label.contains(word))
        } else {
            self.key() == sorted(label)
        }
    }
}

pub(super) fn sorted(label: &[String]) -> Vec<&String> {
    let mut words: Vec<_> = label.iter().collect();
    words.sort();
    words
}

/// Labels the candidates, marks the layers, and omits the files that are meant for a module in another directory.
pub(super) fn label_files<'a>(subject: &Subject, candidates: &'a [Candidate]) -> Vec<Labelled<'a>> {
    let mut files: Vec<_> = candidates
        .iter()
        .map(|candidate| label_file(subject.path, candidate))
        .collect();
    merge_directories(subject.path, &mut files);

    let layers: Vec<_> = files.iter().map(|file| file.is_shared(subject, &files)).collect();
    for (file, is_layer) in files.iter_mut().zip(layers) {
        if is_layer {
            file.is_layer = true;
            file.label.pop();
        }
    }

    let paths = candidates.iter().map(|candidate| &candidate.file).collect();
    files.retain(|file| !is_for_other_directory(subject.path, file, &paths));
    files
}

/// Whether a file outside the module is meant for a module in a sibling directory. For example, for a module in
/// `prod/network`, the existence of `vars/prod.tfvars` rules out `vars/dev.tfvars`.
fn is_for_other_directory(module: &str, file: &Labelled, paths: &BTreeSet<&String>) -> bool {
    if file.candidate.relation == Relation::Inside || file.label.is_empty() {
        return false;
    }
    let Some(environment) = file.spelling else {
        return false;
    };

    let mut directories = parent(module)
        .split('/')
        .filter(|name| !is_listed(GENERIC_WORDS, name));
    directories.any(|directory| paths.contains(&file.candidate.file.replace(environment, directory)))
}

/// Derives a file's label, by removing the generic words and the module's path from the file's path.
pub(super) fn label_file<'a>(module: &str, candidate: &'a Candidate) -> Labelled<'a> {
    let directories: Vec<_> = module.split('/').map(words).collect();
    let name = words(file_name(module));

    let mut label = Vec::new();
    let mut spelling = None;
    for part in candidate.file.split(['/', '.']) {
        let all = words(part);
        let without_name = all
            .strip_prefix(&name[..])
            .or(all.strip_suffix(&name[..]))
            .unwrap_or(&all);
        let mut rest = without_name.to_vec();
        rest.retain(|word| !is_listed(GENERIC_WORDS, word));

        if !rest.is_empty() && !directories.contains(&all) && !label.ends_with(&rest) {
            label.extend(rest);
            spelling = Some(part);
        }
    }
    Labelled {
        candidate,
        label,
        spelling,
        is_layer: false,
    }
}

/// Combines the files of a directory into one environment if its backend file has a generic name, as in
/// `prod/backend.hcl`. The variable files in that directory get the label of the backend file.
///
/// If two of the variable files set the same variable, they are alternatives, and the directory is left unchanged.
fn merge_directories(module: &str, files: &mut [Labelled]) {
    let backends: Vec<_> = files
        .iter()
        .filter(|file| file.candidate.is_backend() && is_generic(file_name(&file.candidate.file)))
        // A module's own `backend.hcl` does not show that every variable file beside it applies.
        .filter(|file| !file.label.is_empty() || file.candidate.relation != Relation::Inside)
        .map(|file| file.candidate)
        .collect();

    for backend in backends {
        let is_member = |file: &Candidate| !file.is_backend() && parent(&file.file) == parent(&backend.file);
        let members = files
            .iter()
            .map(|file| file.candidate)
            .filter(|file| is_member(file));
        if !Candidate::are_disjoint(members) {
            continue;
        }

        for file in files.iter_mut().filter(|file| is_member(file.candidate)) {
            *file = Labelled {
                candidate: file.candidate,
                ..label_file(module, backend)
            };
        }
    }
}

/// Whether the name of a file or directory has only generic words.
pub(in crate::create) fn is_generic(name: &str) -> bool {
    words(name).iter().all(|word| is_listed(GENERIC_WORDS, word))
}

pub(in crate::create) fn is_shared_name(name: &str) -> bool {
    words(name)
        .last()
        .is_some_and(|word| is_listed(SHARED_WORDS, word))
}
