//! Infers the environments of a root module, and the variable files and backend files of each. It has no I/O.
//!
//! The result depends only on the module and on the files within its reach. Other branches of the tree, and the names of
//! other modules, have no effect on it. A file that may or may not apply is never selected, but becomes a *choice*.
//!
//! | Module | Step |
//! |---|---|
//! | `tree` | Finds the files within reach: those of the module, and then those of its nearest ancestors |
//! | `candidates` | Keeps the files whose content fits the module, and doubts those that nearer ones replace |
//! | `label` | Derives the environment that each file is for from its path |
//! | `pairing` | Groups the files into environments |

mod candidates;
mod label;
mod pairing;
mod tree;

use std::collections::BTreeSet;

pub(super) use self::{
    candidates::{Candidate, FileKind, Relation},
    label::{is_generic, is_shared_name},
    pairing::Pairing,
    tree::{Directory, Tree, is_variable_file, may_have_settings},
};

/// What inference needs to know about the root module.
pub(super) struct Subject<'a> {
    pub(super) path: &'a str,
    pub(super) variables: &'a BTreeSet<String>,
    /// The required variables that are not set by an automatically loaded file, such as `terraform.tfvars`.
    pub(super) unset: &'a [String],
    /// The type of the backend.
    pub(super) backend: Option<&'a str>,
    /// Whether the backend block lacks settings that locate the state.
    pub(super) has_partial_backend: bool,
    /// Whether the module uses `terraform.workspace`.
    pub(super) reads_workspace: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Inference {
    pub(super) candidates: Vec<Candidate>,
    /// The environments that the files show. There is always at least one, which may have no name and no files.
    pub(super) environments: Vec<Pairing>,
    /// The environments that the module may have, although nothing shows that it does.
    pub(super) possible: Vec<Pairing>,
}

pub(super) fn infer(tree: &Tree, subject: &Subject) -> Inference {
    let candidates = candidates::find(tree, subject, false);
    let (environments, possible) = pairing::pair(subject, &candidates);
    Inference {
        candidates,
        environments,
        possible,
    }
}

/// The files that fit the module, but that inference does not reach because their directory also contains another root.
/// Unlike [`infer`], this depends on other branches, so the files can only be choices.
pub(super) fn hidden(tree: &Tree, subject: &Subject) -> Vec<Candidate> {
    candidates::find(tree, subject, true)
}

impl Inference {
    /// The files for an environment whose name is declared.
    pub(super) fn named(&self, subject: &Subject, name: &str) -> Pairing {
        let mut known = self.environments.iter().chain(&self.possible);
        match known.find(|pairing| pairing.is_named(name)) {
            Some(pairing) => pairing.clone(),
            None => pairing::of_name(subject, &self.candidates, name),
        }
    }
}
