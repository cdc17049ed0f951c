//! Combines the groups of changes across Workspaces into rows, and finds the outliers among them.
//!
//! A *group* is a set of equal or similar changes in one Workspace's plan, and a *row* is one list item of the comment.
//! An *outlier* is a row that is unlike the others of its resource block, and that a reviewer should therefore see
//! early.
//!
//! [`rows`] sorts the groups by block and action, and then into *families* that change the same attributes. [`split`]
//! divides each family into rows by its values, and [`mark_outliers`] compares the rows of one block and action.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::WorkspacePreview;
use ashlar_review::Action;

use super::{
    extract::{Change, Extracts},
    repeats::combine,
};

/// Changes with different values share a row only if this many Workspaces have them.
const MIN_SIMILAR: usize = 4;
/// A row is *small* if another row of its block and action has at least this many times as many Workspaces. Only a
/// small row becomes an outlier in `mark_outliers`.
const OUTLIER_RATIO: usize = 4;

/// One group of one Workspace.
#[derive(Clone, Copy)]
struct Part<'a> {
    workspace: &'a str,
    change: &'a Change,
}

/// The count and the first addresses of the objects that a group destroys.
type DestroyedObjects<'a> = (usize, &'a [String]);
/// The hash `Change::outcome` of a group, with the objects that it destroys.
type GroupOutcome<'a> = ([u8; 32], Option<DestroyedObjects<'a>>);

/// One list item of the comment: groups, of one or more Workspaces, that change the same attributes of one block. Groups of
/// destructions share a row only if they also have the same count and first addresses.
pub(super) struct Row<'a> {
    /// The groups in the row. There is at least one.
    parts: Vec<Part<'a>>,
    pub(super) workspaces: Vec<&'a str>,
    pub(super) is_outlier: bool,
    /// The changed lines that set an outlier apart, and that all of its parts have.
    pub(super) unusual: Vec<&'a String>,
}

impl<'a> Row<'a> {
    fn new(parts: Vec<Part<'a>>) -> Self {
        let first = parts[0].change;
        let workspaces: BTreeSet<_> = parts.iter().map(|part| part.workspace).collect();
        let is_shared = |line: &&String| parts.iter().all(|part| part.change.unusual.contains(line));
        Self {
            workspaces: workspaces.into_iter().collect(),
            is_outlier: first.is_outlier,
            unusual: first.unusual.iter().filter(is_shared).collect(),
            parts,
        }
    }

    pub(super) fn first(&self) -> &'a Change {
        self.parts[0].change
    }

    pub(super) fn changes(&self) -> impl Iterator<Item = &Change> {
        self.parts.iter().map(|part| part.change)
    }

    /// A hash of each part's changes. It ignores the old value of an attribute that becomes unknown.
    fn outcomes(&self) -> BTreeSet<GroupOutcome<'a>> {
        self.parts
            .iter()
            .map(|part| (part.change.outcome, destroyed_objects(part.change)))
            .collect()
    }

    /// The number of objects in all of its Workspaces.
    pub(super) fn count(&self) -> usize {
        self.changes().map(|change| change.count).sum()
    }

    /// Whether the visible changes of its objects differ.
    pub(super) fn is_varying(&self) -> bool {
        self.changes()
            .any(|change| change.is_varying || change.fingerprint != self.first().fingerprint)
    }
}

/// Puts each group of the `extracts` into exactly one row. Destructions come first, then outliers, and then smaller rows.
pub(super) fn rows<'a>(entries: &[&'a WorkspacePreview], extracts: &'a Extracts) -> Vec<Row<'a>> {
    let mut parts = Vec::new();
    for &entry in entries {
        if let Some(extract) = extracts.get(&entry.name) {
            let workspace = entry.name.as_str();
            parts.extend(extract.changes.iter().map(|change| Part { workspace, change }));
        }
    }

    let mut rows = Vec::new();
    for block in group_by(parts, |change| (&change.block, change.action)) {
        let start = rows.len();
        for family in group_by(block, |change| {
            (&change.shape, change.is_outlier, destroyed_objects(change))
        }) {
            rows.extend(split(family));
        }
        mark_outliers(&mut rows[start..]);
    }

    rows.sort_by_cached_key(|row| {
        let action = row.first().action;
        (action.section(), !row.is_outlier, row.count(), action)
    });
    rows
}

/// The parts whose changes have the same key, in the order in which the keys first occur.
fn group_by<'a, K: Ord>(parts: Vec<Part<'a>>, key: impl Fn(&'a Change) -> K) -> Vec<Vec<Part<'a>>> {
    let keyed = parts.into_iter().map(|part| (key(part.change), part));
    combine(keyed).into_iter().map(|(_, parts)| parts).collect()
}

fn destroyed_objects(change: &Change) -> Option<DestroyedObjects<'_>> {
    let is_destructive = change.action.section().is_destructive();
    is_destructive.then_some((change.count, change.addresses.as_slice()))
}

/// Divides a *family*, the parts that change the same attributes of one block, into rows.
///
/// Parts with equal changes share a row. The remaining parts are grouped by their *usual* values, those that are common
/// in the family. Parts with the same usual values differ only in individual ones, such as an ID. They share a row if
/// they belong to at least [`MIN_SIMILAR`] Workspaces, and otherwise get one row each.
fn split(family: Vec<Part<'_>>) -> Vec<Row<'_>> {
    // A row of destroyed objects shows no values, so their differences need no separate rows.
    if family[0].change.action == Action::Destroy {
        return vec![Row::new(family)];
    }

    let usual = usual_values(&family);
    let mut rows = Vec::new();
    let mut unique = Vec::new();
    for parts in group_by(family, |change| change.fingerprint) {
        match parts[..] {
            [part] => unique.push(part),
            _ => rows.push(Row::new(parts)),
        }
    }

    let similarity = |change: &Change| {
        let shared_values: Vec<_> = values(change).filter(|value| usual.contains(value)).collect();
        (change.count, change.hashes.len(), shared_values)
    };
    for parts in group_by(unique, similarity) {
        let row = Row::new(parts);
        if row.workspaces.len() >= MIN_SIMILAR {
            rows.push(row);
        } else {
            rows.extend(row.parts.into_iter().map(|part| Row::new(vec![part])));
        }
    }
    rows
}

/// The hashes of a group's changed lines and of their new values.
fn values(change: &Change) -> impl Iterator<Item = u64> {
    change.hashes.iter().flat_map(|line| [line.whole, line.result])
}

/// The *usual* values among `parts`, as hashes of lines and of new values. A value is usual if it occurs in at least
/// two parts, and in more than a quarter of all parts.
fn usual_values(parts: &[Part<'_>]) -> BTreeSet<u64> {
    let mut counts = BTreeMap::<u64, usize>::new();
    for part in parts {
        let distinct: BTreeSet<_> = values(part.change).collect();
        for value in distinct {
            *counts.entry(value).or_default() += 1;
        }
    }

    counts.retain(|_, count| *count > 1 && *count * MIN_SIMILAR > parts.len());
    counts.into_keys().collect()
}

/// Marks the small rows whose changes appear in no large row as outliers, provided that there are few of them.
///
/// All `rows` have the same block and action. For example, if 30 Workspaces set `size` to 2 and one sets it to 20, the
/// row of that one Workspace is an outlier.
fn mark_outliers(rows: &mut [Row<'_>]) {
    let Some(largest) = rows.iter().max_by_key(|row| row.workspaces.len()) else {
        return;
    };
    let largest_size = largest.workspaces.len();
    let usual = usual_values(&largest.parts);
    // In the largest row, each Workspace has its own value for these attributes. Yet another value is
    // therefore not unusual.
    let individual_attributes: BTreeSet<_> = largest
        .first()
        .hashes
        .iter()
        .filter(|line| !usual.contains(&line.result))
        .map(|line| line.name)
        .collect();

    let is_small = |row: &Row<'_>| row.workspaces.len() * OUTLIER_RATIO <= largest_size;
    let large_rows = rows.iter().filter(|row| !is_small(row));
    let common_outcomes: BTreeSet<_> = large_rows.flat_map(Row::outcomes).collect();
    let rare_rows: Vec<_> = rows
        .iter_mut()
        .filter(|row| !row.is_outlier && is_small(row) && !row.outcomes().is_subset(&common_outcomes))
        .collect();

    // Among many small rows, none stands out.
    let rare_size: usize = rare_rows.iter().map(|row| row.workspaces.len()).sum();
    if rare_size >= largest_size {
        return;
    }

    for row in rare_rows {
        row.is_outlier = true;
        let change = row.first();
        if !row.is_varying() && change.action != Action::Destroy {
            let lines = change.lines.iter().zip(&change.hashes);
            let unusual = lines.filter(|(_, line)| {
                !usual.contains(&line.result) && !individual_attributes.contains(&line.name)
            });
            row.unusual = unusual.map(|(text, _)| text).collect();
        }
    }
}
