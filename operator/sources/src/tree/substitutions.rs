//! Records how an unpacked tree differs from its package, so that the package's own entries can be recovered.
//!
//! Unpacking replaces each symbolic link with a copy of its target. It omits invalid entries and unsafe links, and adds
//! a *marker* file with the error message to their directory.
//!
//! The record is stored outside the tree, so it does not affect the tree's digest. A package with a link and a package
//! with a copy in its place therefore have the same tree digest, and share one cache entry.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::parents;
use crate::hash::hash_parts;

/// The entries of a package that were replaced or omitted, by path.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Substitutions {
    /// The target of each symbolic link, including dangling and unsafe ones.
    pub(crate) links: BTreeMap<String, String>,
    /// The error message of each entry with an invalid name. If a file system cannot store the name, the last component
    /// of the path is empty.
    pub(crate) omitted: BTreeMap<String, String>,
    /// The marker files that were added for omitted entries and unsafe links.
    pub(super) markers: BTreeSet<String>,
}

impl Substitutions {
    /// Whether an unpacked file is a marker, or was copied from the target of a link.
    pub(crate) fn is_generated(&self, path: &str) -> bool {
        self.markers.contains(path)
            || self.links.contains_key(path)
            || parents(path).any(|dir| self.links.contains_key(dir))
    }

    /// A hash of the substitutions. This hash and the tree's digest together identify the package.
    pub(crate) fn digest(&self) -> String {
        let links = self
            .links
            .iter()
            .flat_map(|(path, target)| ["link", path.as_str(), target.as_str()]);
        let omitted = self
            .omitted
            .iter()
            .flat_map(|(path, message)| ["omitted", path.as_str(), message.as_str()]);
        let markers = self.markers.iter().flat_map(|path| ["marker", path.as_str()]);
        hash_parts(&links.chain(omitted).chain(markers).collect::<Vec<_>>())
    }
}
