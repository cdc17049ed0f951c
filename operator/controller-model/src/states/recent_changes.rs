//! The changes of the latest applies, from which a plan recognizes those that always return. A stored format.
//!
//! The record is stored when an apply begins, so it cannot say whether that apply has succeeded. The next plan learns
//! that from the status.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Keeps the record at about 15 KiB, because it shares an annotation with the rest of the baseline.
pub const MAX_RECENT_CHANGES: usize = 500;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecentChanges {
    /// The changes count only for a plan with the same inputs.
    pub inputs: InputHashes,
    /// Whether an earlier apply with these inputs is known to have succeeded.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_applied: bool,
    /// The changes, each under a keyed hash of its address, attributes and values.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub changes: BTreeMap<String, Repeats>,
}

/// Identifies what a plan was created from.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct InputHashes {
    /// A hash of the files and provider versions. Its key is the state's lineage.
    pub source: String,
    /// A hash of the variables, with the Workspace's key.
    pub variables: String,
    /// A fingerprint of that key, which differs after a rename or a restore.
    pub key: String,
}

impl InputHashes {
    /// Whether nothing shows that the inputs differ.
    pub fn may_equal(&self, other: &Self) -> bool {
        self.source == other.source && (self.variables == other.variables || self.key != other.key)
    }
}

/// How often one change was applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(from = "(u8, bool)", into = "(u8, bool)")]
pub struct Repeats {
    /// The number of successful applies before the latest plan. It stops at a small limit.
    pub applies: u8,
    /// Whether the latest plan had the change. A change is forgotten after two plans without it.
    pub is_in_latest: bool,
}

impl From<(u8, bool)> for Repeats {
    fn from((applies, is_in_latest): (u8, bool)) -> Self {
        Self {
            applies,
            is_in_latest,
        }
    }
}

impl From<Repeats> for (u8, bool) {
    fn from(repeats: Repeats) -> Self {
        (repeats.applies, repeats.is_in_latest)
    }
}
