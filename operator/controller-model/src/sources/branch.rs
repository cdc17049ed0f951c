//! The branch that a Git source follows. A spec can name the default branch, or select it by omitting `ref`.

use std::collections::BTreeSet;

use ashlar_api::GitRef;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Branch {
    Default,
    Named(String),
}

impl Branch {
    /// Returns `None` if the reference selects a tag or a commit.
    pub fn of(reference: &GitRef) -> Option<Self> {
        if reference.tag.is_some() || reference.semver.is_some() || reference.commit.is_some() {
            return None;
        }
        Some(reference.branch.clone().map_or(Self::Default, Self::Named))
    }

    /// The branch's name in a repository whose default branch is `default`.
    pub fn name<'a>(&'a self, default: &'a str) -> &'a str {
        match self {
            Self::Default => default,
            Self::Named(name) => name,
        }
    }

    pub fn reference(&self) -> GitRef {
        let branch = match self {
            Self::Default => None,
            Self::Named(name) => Some(name.clone()),
        };
        GitRef {
            branch,
            ..GitRef::default()
        }
    }
}

/// The result of comparing the Workspace's branch with those of its dependencies.
///
/// For example, one spec has `branch: main` and another has no `ref`. Only a fetch can show whether `main` is the
/// default branch. A branch in neither set was not compared.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ComparedBranches {
    pub same: BTreeSet<Branch>,
    pub different: BTreeSet<Branch>,
}
