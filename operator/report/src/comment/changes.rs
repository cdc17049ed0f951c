//! The sections of a comment that list the changes. Only a detailed comment shows their attributes.
//!
//! - A *row* is one list item, which combines similar changes across Workspaces.
//! - An *outlier* is a change that is unlike the others of its resource block. Its *unusual lines* are the lines of its
//!   diff that set it apart.
//! - An *extract* is the part of a Workspace's diff that fits a size limit. It combines similar changes into *groups*,
//!   from which the rows are built.
//! - An *entry* is a Workspace's record in the PullRequest's status. It lists the Workspace's destructions, even if the
//!   extract is missing or incomplete.

use std::collections::BTreeSet;

use ashlar_api::WorkspacePreview;
use ashlar_review::Action;

use super::{
    budget::Section,
    extract::{Extract, Extracts, MAX_ADDRESSES},
    markdown::{code, count, list},
    repeats::{combine, names},
    rows::Row,
    tally::destroys,
};

/// If a Workspace has more groups of destructions than this, one summary replaces their rows, so that they do not
/// displace those of other Workspaces.
const MAX_DESTRUCTIONS: usize = 20;
const MAX_OUTLIERS: usize = 5;
const MAX_UNUSUAL_LINES: usize = 3;
const MAX_EXPANDED: usize = 10;
const MAX_COLLAPSED: usize = 100;

pub(super) struct ChangeSections {
    pub(super) destructions: Section,
    pub(super) outliers: Section,
    /// The expanded changes, the collapsed ones, and the notice about those that are not listed.
    pub(super) others: [Section; 3],
}

/// Divides `rows` among the sections. They must be in the order of `rows::rows`: destructions, outliers, then the rest.
pub(super) fn sections(
    entries: &[&WorkspacePreview],
    extracts: &Extracts,
    rows: &[Row<'_>],
    is_detailed: bool,
) -> ChangeSections {
    let (destructive, rest) =
        rows.split_at(rows.partition_point(|row| row.first().action.section().is_destructive()));
    let (outliers, rest) = rest.split_at(rest.partition_point(|row| row.is_outlier).min(MAX_OUTLIERS));
    let (expanded, rest) = rest.split_at(rest.len().min(MAX_EXPANDED));
    let (collapsed, omitted) = rest.split_at(rest.len().min(MAX_COLLAPSED));

    // If a Workspace's rows do not list all of its destructions, a summary from its status replaces them.
    let mut summarized = Vec::new();
    let mut incomplete = BTreeSet::new();
    for entry in entries {
        let extract = extracts.get(&entry.name);
        if destroys(entry) > 0 && !extract.is_some_and(|extract| lists_destructions(extract, entry)) {
            summarized.push(*entry);
        }
        if entry.plan.is_some() && !extract.is_some_and(|extract| extract.is_complete) {
            incomplete.insert(entry.name.as_str());
        }
    }

    // Omit a destructive row if all of its Workspaces have a summary, unless the row is an outlier.
    let covered: BTreeSet<_> = summarized.iter().map(|entry| entry.name.as_str()).collect();
    let destructive = destructive
        .iter()
        .filter(|row| row.is_outlier || !row.workspaces.iter().all(|name| covered.contains(name)));

    incomplete.extend(omitted.iter().flat_map(|row| row.workspaces.iter().copied()));
    let incomplete: Vec<_> = incomplete.into_iter().collect();
    let needs_notice = !incomplete.is_empty() && !rows.is_empty();
    let notice = needs_notice.then(|| format!("Not all changes are listed for {}.\n", names(&incomplete)));

    let render = |row: &Row<'_>| item(row, is_detailed);
    ChangeSections {
        destructions: Section::new(
            "#### Destructions\n\n",
            summaries(&summarized).into_iter().chain(destructive.map(render)),
        ),
        outliers: Section::new(
            "#### Unlike the other changes of their block\n\n",
            outliers.iter().map(render),
        ),
        others: [
            Section::new("#### Changes\n\n", expanded.iter().map(render)),
            Section::new("", collapsed.iter().map(render)).collapsed("More changes"),
            Section::new("", notice),
        ],
    }
}

/// Whether the extract has all destructions of the entry, in few enough groups to list them.
fn lists_destructions(extract: &Extract, entry: &WorkspacePreview) -> bool {
    let changes = extract
        .changes
        .iter()
        .filter(|change| change.action.section().is_destructive());
    let counts: Vec<_> = changes.map(|change| change.count).collect();
    counts.len() <= MAX_DESTRUCTIONS && counts.iter().sum::<usize>() >= destroys(entry)
}

/// The list items that summarize the destructions of `entries`. Workspaces with the same destructions share an item.
fn summaries(entries: &[&WorkspacePreview]) -> Vec<String> {
    let keyed = entries
        .iter()
        .map(|entry| ((destroys(entry), &entry.destructions), entry.name.as_str()));
    combine(keyed)
        .into_iter()
        .map(|((total, addresses), workspaces)| summary(&workspaces, total, addresses))
        .collect()
}

/// The list item for Workspaces that each destroy `total` objects, of which `addresses` are the first.
fn summary(workspaces: &[&str], total: usize, addresses: &[String]) -> String {
    let verb = match workspaces.len() {
        1 => "destroys or replaces",
        _ => "each destroy or replace",
    };
    let mut text = format!(
        "- {} {verb} **{}**\n",
        names(workspaces),
        count(total, "resource")
    );

    let spans = addresses.iter().map(|address| code(address));
    let shown: Vec<_> = spans
        .filter(|span| !span.is_empty())
        .take(MAX_ADDRESSES)
        .collect();
    text.extend(shown.iter().map(|address| format!("  - {address}\n")));
    if !shown.is_empty() && total > shown.len() {
        text += &format!("  - and {} more\n", total - shown.len());
    }
    text
}

/// The list item for a row, with nested items for its addresses and its unusual lines.
fn item(row: &Row<'_>, is_detailed: bool) -> String {
    let first = row.first();
    let has_same_objects = row
        .changes()
        .all(|change| change.count == first.count && change.addresses == first.addresses);
    let subject = match &first.addresses[..] {
        [address] if has_same_objects => address,
        _ => &first.block,
    };

    let mut text = format!("- **{}** {subject} in {}", first.label, names(&row.workspaces));
    if row.count() > 1 {
        text += &format!(": {} {}", row.count(), likeness(row));
    }
    if is_detailed && !first.detail.is_empty() {
        text += &format!(" ({})", code(&first.detail));
    }
    text += "\n";

    let is_notable = row.is_outlier || first.action.section().is_destructive();
    if first.count > 1 && has_same_objects && is_notable {
        let shown = first.addresses.join(", ");
        text += &match first.count - first.addresses.len() {
            0 => format!("  - {shown}\n"),
            others => format!("  - {shown} and {others} more\n"),
        };
    }
    if is_detailed && !row.unusual.is_empty() {
        text += &format!(
            "  - {}\n",
            list(&row.unusual, MAX_UNUSUAL_LINES, |line| code(line))
        );
    }
    text
}

/// The words that follow the number of a row's objects, and say how similar their changes are.
fn likeness(row: &Row<'_>) -> &'static str {
    if row.first().action == Action::Destroy {
        return "objects";
    }

    let is_masked = row.changes().any(|change| change.is_masked);
    match (row.is_varying(), is_masked) {
        (false, false) => "identical",
        (false, true) => "identical except for masked values",
        (true, false) => "with different values",
        (true, true) => "with different and masked values",
    }
}
