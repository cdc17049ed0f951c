//! Reduces a Workspace's diff to an *extract*: the part, of bounded size, that a comment can use.
//!
//! `ChangeList` has already divided the diff into *groups* of equal or similar changes, and marked as *outliers* those
//! that are unlike the others of their resource block. `rows` uses the hashes in an extract to compare groups across
//! Workspaces.

use std::{
    collections::BTreeMap,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    sync::Arc,
};

use ashlar_api::PlanDiff;
use ashlar_api::truncate_to;
use ashlar_review::{Action, ChangeList, Group};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::{
    blocks::{self, Selection},
    budget::MAX_BYTES,
    markdown::code,
};

pub(super) const MAX_ADDRESSES: usize = 10;
const MAX_GROUPS: usize = 200;
const MAX_LINES: usize = 50;
const MAX_LINE_BYTES: usize = 160;

/// The extract of each Workspace's diff, by name. A Workspace has none if its diff is missing, invalid or
/// beyond the limits.
pub type Extracts = BTreeMap<String, Arc<Extract>>;

pub struct Extract {
    /// The first [`MAX_GROUPS`] groups, with outliers first and without drift.
    pub(super) changes: Vec<Change>,
    /// Whether the plan has no further groups.
    pub(super) is_complete: bool,
    /// The parts of the diff's text that fit into a comment. Empty unless the comment is *detailed*, which means that
    /// it shows changed attributes and lines.
    pub(super) diff: Selection,
    /// Equal for diffs that differ only in unchanged attributes.
    pub(super) fingerprint: String,
}

/// A [`Group`] of bounded size.
pub(super) struct Change {
    pub(super) action: Action,
    /// The action in words, including whether the objects are also imported or moved.
    pub(super) label: String,
    /// The address of the resource block, as a Markdown code span.
    pub(super) block: String,
    /// The first [`MAX_ADDRESSES`] addresses of the group's objects, as code spans.
    pub(super) addresses: Vec<String>,
    /// The number of objects in the group.
    pub(super) count: usize,
    /// Whether a changed value is not shown, so that the objects may differ in it.
    pub(super) is_masked: bool,
    /// Whether the objects differ in a value that is shown.
    pub(super) is_varying: bool,
    pub(super) is_outlier: bool,
    /// The group's hash of its visible changes.
    pub(super) fingerprint: [u8; 32],
    /// Like `fingerprint`, but without the old values of attributes that become unknown.
    pub(super) outcome: [u8; 32],
    /// Equal for groups that change the same attributes of the same block.
    pub(super) shape: String,
    /// Names the changed attributes. Like `lines` and `unusual`, it is shown only in a detailed comment.
    pub(super) detail: String,
    /// The first changed lines of the first member.
    pub(super) lines: Vec<String>,
    /// The hashes of all changed lines of the first member. `lines` has the text of only the first [`MAX_LINES`].
    pub(super) hashes: Vec<LineHashes>,
    /// The changed lines that set an outlier apart.
    pub(super) unusual: Vec<String>,
}

/// Hashes of one changed line. They serve only to find outliers, and never prove that changes are identical.
pub(super) struct LineHashes {
    /// The hash of the sign, the attribute's name, and the old and new values.
    pub(super) whole: u64,
    /// The hash of the sign and the name.
    pub(super) name: u64,
    /// The hash of the sign, the name and the new value.
    pub(super) result: u64,
}

impl LineHashes {
    fn of((name, value): (&str, &str)) -> Self {
        let hash = |value: &str| BuildHasherDefault::<DefaultHasher>::new().hash_one((name, value));
        Self {
            whole: hash(value),
            name: hash(""),
            result: hash(value.rsplit(" -> ").next().unwrap_or(value)),
        }
    }
}

impl Extract {
    /// Returns `None` if the diff's JSON is invalid.
    pub fn of(diff: PlanDiff, is_detailed: bool) -> Option<Self> {
        let list = ChangeList::of(diff).ok()?;
        let mut groups: Vec<_> = list
            .groups
            .iter()
            .filter(|group| group.action != Action::Drift)
            .collect();
        groups.sort_by_key(|group| !group.is_outlier);
        let first_groups = groups.iter().take(MAX_GROUPS);

        let side_effects = list.review.as_ref().map(blocks::side_effects).unwrap_or_default();
        let group_hashes: Vec<_> = list.groups.iter().map(|group| hash_group(&list, group)).collect();
        let diff = if is_detailed {
            Selection::of(&list, &side_effects).within(MAX_BYTES)
        } else {
            Selection::default()
        };

        Some(Self {
            changes: first_groups.map(|group| Change::of(&list, group)).collect(),
            is_complete: groups.len() <= MAX_GROUPS,
            fingerprint: hash(&json!([group_hashes, list.notes, side_effects])),
            diff,
        })
    }

    /// The approximate memory use, in bytes.
    pub fn size(&self) -> usize {
        let changes = self.changes.iter().map(|change| {
            let texts = [&change.addresses, &change.lines, &change.unusual]
                .into_iter()
                .flatten();
            let texts = texts.chain([&change.block, &change.shape, &change.detail]);
            size_of::<Change>()
                + size_of_val(&change.hashes[..])
                + texts.map(|text| size_of::<String>() + text.len()).sum::<usize>()
        });
        self.diff.size() + changes.sum::<usize>()
    }
}

impl Change {
    fn of(list: &ChangeList, group: &Group) -> Self {
        let first = &list.entries[group.members[0]];
        let label = first
            .actions()
            .map(Action::label)
            .collect::<Vec<_>>()
            .join(" and ");
        let shape = hash(&json!([
            label,
            group.block,
            group.attributes,
            group.forces,
            group.reason
        ]));
        let addresses = group.members.iter().take(MAX_ADDRESSES);

        Self {
            action: group.action,
            block: code(&group.block),
            addresses: addresses
                .map(|index| code(&list.entries[*index].address))
                .collect(),
            count: group.members.len(),
            is_masked: group.is_masked,
            is_varying: !group.varying.is_empty(),
            is_outlier: group.is_outlier,
            fingerprint: group.fingerprint,
            outcome: group.outcome,
            shape,
            label,
            detail: group.detail(),
            lines: first_lines(list.body(first)),
            hashes: changed_lines(list.body(first)).map(LineHashes::of).collect(),
            unusual: first_lines(&group.unusual.join("\n")),
        }
    }
}

/// Identifies the changes of a group, and the objects that have them.
fn hash_group(list: &ChangeList, group: &Group) -> String {
    let entries = group.members.iter().map(|index| &list.entries[*index]);
    // If the members differ in some values, the fingerprint does not say which member has which value. The whole text
    // of each member is then hashed instead of its address.
    let texts: Vec<_> = if group.varying.is_empty() {
        entries.map(|entry| entry.address.as_str()).collect()
    } else {
        entries.map(|entry| list.body(entry)).collect()
    };
    hash(&json!([hex::encode(group.fingerprint), texts]))
}

/// The hash is not shortened, because the author of a pull request could search for a collision.
fn hash(value: &Value) -> String {
    hex::encode(Sha256::digest(value.to_string()))
}

/// The lines that have a sign, each split into the sign with the name, and the rest. Alignment is removed, so
/// `  ~ size   = 1 -> 2` becomes `("~ size", " = 1 -> 2")`.
fn changed_lines(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let lines = text.lines().map(str::trim_start);
    let lines = lines.filter(|line| matches!(line.get(..2), Some("+ " | "- " | "~ ")));
    lines.map(|line| {
        // An element of a list has no name, so its line is split after the sign.
        let (name, value) = line.split_at(line.find(" = ").unwrap_or(1));
        (name.trim_end(), value)
    })
}

fn first_lines(text: &str) -> Vec<String> {
    changed_lines(text)
        .take(MAX_LINES)
        .map(|(name, value)| truncate_to(&format!("{name}{value}"), MAX_LINE_BYTES))
        .collect()
}
