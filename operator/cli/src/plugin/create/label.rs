//! Derives the environment that a variable file or backend file is for from its path.

use std::collections::BTreeSet;

use super::{
    catalog::{Candidate, Relation},
    checkout::{file_name, parent},
    name::{is_listed, words},
};

/// Words that describe a file or directory, and not an environment.
const GENERIC_WORDS: &str = "auto azurerm backend backends cfg conf config configs configuration env environment \
    environments envs gcs hcl ini inputs json parameters params projects s3 settings stages state terraform tf tfbackend \
    tfstate tfvars txt values var variables vars workspace workspaces";
/// Names of the files that several environments share.
const SHARED_WORDS: &str = "all base common default defaults global globals shared";

/// The module whose files are paired.
pub(super) struct Subject<'a> {
    pub(super) path: &'a str,
    pub(super) variables: &'a BTreeSet<String>,
    /// The required variables that no automatic file sets.
    pub(super) unset: &'a [String],
    pub(super) has_partial_backend: bool,
    pub(super) reads_workspace: bool,
}

pub(super) struct Labelled<'a> {
    pub(super) candidate: &'a Candidate,
    pub(super) label: Vec<String>,
    pub(super) spelling: Option<&'a str>,
    /// Whether the file applies to every environment whose label includes its own.
    pub(super) is_layer: bool,
}

impl Labelled<'_> {
    /// Whether a file such as `shared.tfvars` is for several environments, and not for one with that name.
    fn is_shared(&self, subject: &Subject, files: &[Self]) -> bool {
        let own = self.candidate;
        let is_sufficient = |file: &Candidate| {
            !subject.unset.is_empty() && subject.unset.iter().all(|name| file.names.contains(name))
        };
        let replaces = |other: &Candidate| {
            other.file != own.file
                && (other.relation, other.is_backend) == (own.relation, own.is_backend)
                && parent(&other.file) == parent(&own.file)
                && (own.names.is_subset(&other.names) || (is_sufficient(own) && is_sufficient(other)))
        };
        let is_common = self
            .label
            .last()
            .is_some_and(|word| is_listed("common defaults globals", word));
        self.has_shared_name()
            && !self.has_own_state(subject, files)
            && (is_common || own.names.is_empty() || !files.iter().any(|other| replaces(other.candidate)))
    }

    /// Whether the label is that of the default workspace, or of a backend file that selects a state among others.
    pub(super) fn has_own_state(&self, subject: &Subject, files: &[Self]) -> bool {
        let backends = || {
            files
                .iter()
                .filter(|file| file.candidate.is_backend && !file.is_layer)
        };
        let selects_state = |own: &Self| {
            !own.has_shared_name()
                || backends()
                    .any(|other| other.label != own.label && other.candidate.names == own.candidate.names)
        };
        (subject.reads_workspace && self.label == ["default"])
            || backends().any(|backend| backend.key() == self.key() && selects_state(backend))
    }

    /// Whether one label extends the other, as with `prod` and `prod.secrets`.
    pub(super) fn is_nested(&self, other: &Self) -> bool {
        let extends = |long: &[String], short: &[String]| {
            (1..long.len()).contains(&short.len()) && short.iter().all(|word| long.contains(word))
        };
        extends(&self.label, &other.label) || extends(&other.label, &self.label)
    }

    /// Whether this variable file may also belong to the environment of `seed`, although its label differs.
    pub(super) fn may_complement(&self, seed: &Self, subject: &Subject, files: &[Self]) -> bool {
        let (own, other) = (&self.candidate.names, &seed.candidate.names);
        let is_related = || match self.is_nested(seed) {
            true => own.is_disjoint(other) || seed.has_own_state(subject, files),
            false => self.has_shared_name() && self.key() != seed.key() && !own.is_subset(other),
        };
        !self.is_layer && !self.candidate.is_backend && is_related() && !self.has_own_state(subject, files)
    }

    pub(super) fn key(&self) -> Vec<&String> {
        sorted(&self.label)
    }

    pub(super) fn has_shared_name(&self) -> bool {
        self.label.last().is_none_or(|word| is_listed(SHARED_WORDS, word))
    }

    pub(super) fn applies_to(&self, label: &[String]) -> bool {
        match self.is_layer {
            true => self.label.iter().all(|word| label.contains(word)),
            false => self.key() == sorted(label),
        }
    }
}

pub(super) fn sorted(label: &[String]) -> Vec<&String> {
    let mut words = Vec::from_iter(label);
    words.sort();
    words
}

pub(super) fn label_files<'a>(subject: &Subject, candidates: &'a [Candidate]) -> Vec<Labelled<'a>> {
    let mut files = Vec::from_iter(
        candidates
            .iter()
            .map(|candidate| label_file(subject.path, candidate)),
    );
    merge_directories(subject.path, &mut files);
    let layers = Vec::from_iter(files.iter().map(|file| file.is_shared(subject, &files)));
    for (file, _) in files.iter_mut().zip(layers).filter(|(_, is_layer)| *is_layer) {
        file.is_layer = true;
        file.label.pop();
    }
    // For a module in `prod/`, `vars/prod.tfvars` rules out `vars/dev.tfvars`.
    let paths = BTreeSet::from_iter(candidates.iter().map(|candidate| &candidate.file));
    files.retain(|file| {
        let is_alternative = |name: &str| {
            let mut directories = parent(subject.path)
                .split('/')
                .filter(|name| !is_listed(GENERIC_WORDS, name));
            directories.any(|directory| paths.contains(&file.candidate.file.replace(name, directory)))
        };
        file.candidate.relation == Relation::Inside
            || file.label.is_empty()
            || !file.spelling.is_some_and(is_alternative)
    });
    files
}

/// Removes the generic words and the module's path from the path of a file.
pub(super) fn label_file<'a>(module: &str, candidate: &'a Candidate) -> Labelled<'a> {
    let directories = Vec::from_iter(module.split('/').map(words));
    let name = words(file_name(module));
    let (mut label, mut spelling) = (Vec::new(), None);
    for part in candidate.file.split(['/', '.']) {
        let all = words(part);
        let rest = all
            .strip_prefix(&name[..])
            .or(all.strip_suffix(&name[..]))
            .unwrap_or(&all);
        let rest = Vec::from_iter(
            rest.iter()
                .filter(|word| !is_listed(GENERIC_WORDS, word))
                .cloned(),
        );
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

/// Variable files next to a file such as `prod/backend.hcl` are one environment, unless they set the same variable.
fn merge_directories(module: &str, files: &mut [Labelled]) {
    let is_generic = |file: &str| {
        words(file_name(file))
            .iter()
            .all(|word| is_listed(GENERIC_WORDS, word))
    };
    let backends = files
        .iter()
        .filter(|file| file.candidate.is_backend && !file.label.is_empty());
    let backends = backends.map(|file| file.candidate);
    let backends = backends.filter(|file| file.relation != Relation::General && is_generic(&file.file));
    for backend in Vec::from_iter(backends) {
        let is_member = |file: &Candidate| !file.is_backend && parent(&file.file) == parent(&backend.file);
        let mut names = BTreeSet::new();
        let members = files
            .iter()
            .map(|file| file.candidate)
            .filter(|file| is_member(file));
        if members
            .flat_map(|file| &file.names)
            .all(|name| names.insert(name))
        {
            for file in files.iter_mut().filter(|file| is_member(file.candidate)) {
                *file = Labelled {
                    candidate: file.candidate,
                    ..label_file(module, backend)
                };
            }
        }
    }
}
