//! One row of a review: the changes of one block that a reviewer can read together.

use crate::{action::Action, address::block_of, entry::Entry, fingerprint};

/// The number of attribute names that a description lists.
const MAX_NAMES: usize = 6;
/// A longer attribute name is clipped.
const MAX_NAME_BYTES: usize = 80;

/// Changes of one block that have the same actions and cause, and change the same attributes.
#[derive(Clone, Debug, PartialEq)]
pub struct Group {
    /// The indexes of the group's changes among the entries of the change list. There is at least one.
    pub members: Vec<usize>,
    /// The address without instance keys.
    pub block: String,
    /// The action of every member.
    pub action: Action,
    /// The paths that an update, a replacement or drift changes. Those that only become unknown are last.
    pub attributes: Vec<String>,
    /// The paths that force the replacement.
    pub forces: Vec<String>,
    /// A reason for a destruction that is not an attribute, such as `tainted`.
    pub reason: Option<&'static str>,
    /// Whether a changed value is not shown, so that the members may differ in it.
    pub is_masked: bool,
    /// Whether the group is an *outlier*: its block has a much larger group with the same action. A group is not an
    /// outlier if it differs from that larger group only in old values that become unknown, such as an ID.
    pub is_outlier: bool,
    /// The parts of an outlier's diff that the larger group lacks.
    pub unusual: Vec<String>,
    /// The names of the values in which the members differ. Empty if they are identical.
    pub varying: Vec<String>,
    /// The changes that all members share. Empty for a single member.
    pub diff: String,
    /// A hash of the visible changes, for comparing the groups of two diffs. It does not depend on how many members
    /// repeat those changes.
    pub fingerprint: [u8; 32],
    /// Like `fingerprint`, but without the old values that become unknown.
    pub outcome: [u8; 32],
}

impl Group {
    /// The group of an entry whose values are not known.
    pub(crate) fn single(index: usize, entry: &Entry, body: &str) -> Self {
        let fingerprint = fingerprint::of([entry.action.id(), &entry.address, body].join(" ").as_bytes());
        Self {
            members: vec![index],
            block: block_of(&entry.address),
            action: entry.action,
            attributes: Vec::new(),
            forces: Vec::new(),
            reason: None,
            is_masked: true,
            is_outlier: false,
            unusual: Vec::new(),
            varying: Vec::new(),
            diff: String::new(),
            fingerprint,
            outcome: fingerprint,
        }
    }

    /// Why the objects are replaced, and which attributes change. It may be empty.
    pub fn detail(&self) -> String {
        let mut parts = Vec::new();
        if let Some(reason) = self.reason {
            parts.push(reason.to_owned());
        }
        if !self.forces.is_empty() {
            parts.push(format!("forced by {}", list(self.forces.iter())));
        }

        let named = &self.forces[..self.forces.len().min(MAX_NAMES)];
        let others = list(self.attributes.iter().filter(|name| !named.contains(name)));
        if parts.is_empty() {
            return others;
        }
        if !others.is_empty() {
            parts.push(format!("changes {others}"));
        }
        parts.join("; ")
    }

    /// The number of members, and how alike they are. `None` for a single member.
    pub fn likeness(&self) -> Option<String> {
        let count = self.members.len();
        if count <= 1 {
            return None;
        }

        let varying = list(self.varying.iter());
        Some(match (self.varying.is_empty(), self.is_masked) {
            (true, false) => format!("{count} identical"),
            (true, true) => format!("{count} identical except for masked values"),
            (false, false) => format!("{count} similar, differing in {varying}"),
            (false, true) => format!("{count} similar, with masked values, differing in {varying}"),
        })
    }

    /// The approximate memory use, in bytes.
    pub(crate) fn size(&self) -> usize {
        let lists = [&self.attributes, &self.forces, &self.unusual, &self.varying];
        let texts = lists.into_iter().flatten().chain([&self.block, &self.diff]);
        size_of::<Self>() + texts.map(|text| size_of::<String>() + text.len()).sum::<usize>()
    }
}

/// Joins the first [`MAX_NAMES`] names, and counts the others.
fn list<'a>(mut names: impl Iterator<Item = &'a String>) -> String {
    let shown: Vec<String> = names
        .by_ref()
        .take(MAX_NAMES)
        .map(|name| clip(name, MAX_NAME_BYTES))
        .collect();
    let shown = shown.join(", ");
    match names.count() {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

pub(crate) fn clip(text: &str, max_bytes: usize) -> String {
    let ellipsis = if text.len() > max_bytes { "…" } else { "" };
    [&text[..text.floor_char_boundary(max_bytes)], ellipsis].concat()
}
