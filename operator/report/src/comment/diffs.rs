//! The collapsed sections of a comment that show the diffs.

use std::collections::{BTreeMap, BTreeSet};

use ashlar_api::WorkspacePreview;

use super::{
    blocks::{Kind, Selection},
    budget::{self, CLOSING, NOTICE_BYTES},
    commands::Commands,
    extract::Extracts,
    markdown::{count, plain_name},
    repeats::{combine, names},
    rows::Row,
};

/// The minimum space for one diff. A smaller section would show hardly any resource, so if the space does not suffice
/// for all diffs, some are left out.
const MIN_SHARE_BYTES: usize = 1500;
/// Bytes reserved for the Markdown code fence and the note about omitted blocks, excluding the note's command.
const OVERHEAD_BYTES: usize = 300;

/// Renders one section for each set of Workspaces with the same diff. `extracts` has the diff of each Workspace, and
/// `rows` has the changes that the comment summarizes.
///
/// The result has at most `budget` bytes, provided that `budget` is at least [`NOTICE_BYTES`].
pub(super) fn render(
    entries: &[&WorkspacePreview],
    extracts: &Extracts,
    rows: &[Row<'_>],
    commands: &Commands,
    budget: usize,
) -> String {
    let budget = budget.saturating_sub(NOTICE_BYTES);
    let planned: Vec<_> = entries
        .iter()
        .copied()
        .filter(|entry| entry.plan.is_some())
        .collect();
    let available = planned
        .iter()
        .filter_map(|entry| Some((&extracts.get(&entry.name)?.fingerprint, *entry)));
    let mut sets: Vec<_> = combine(available).into_iter().map(|(_, set)| set).collect();

    // An *outlier* is a change that differs from the changes of most other instances of its block. The diffs with
    // outliers come first, so that they are the last to be dropped.
    let outliers = rows.iter().filter(|row| row.is_outlier);
    let unusual: BTreeSet<_> = outliers.flat_map(|row| row.workspaces.iter().copied()).collect();
    sets.sort_by_key(|set| !unusual.contains(set[0].name.as_str()));
    sets.truncate(budget / MIN_SHARE_BYTES);

    let mut sections = budget::share(
        &sets,
        budget,
        |set| extracts[&set[0].name].diff.size(),
        |set, share| section(set, &extracts[&set[0].name].diff, commands, share).unwrap_or_default(),
    );

    let shown = sets.iter().zip(&sections).filter(|(_, text)| !text.is_empty());
    let missing = planned.len() - shown.map(|(set, _)| set.len()).sum::<usize>();
    if missing > 0 {
        sections.push(format!(
            "\n_No diff is shown for {}._\n",
            count(missing, "Workspace")
        ));
    }
    sections.concat()
}

/// Renders the section for a `set` of Workspaces with the same changes. It shows the diff of the first Workspace, and
/// names the others. Returns `None` if not even an empty section fits.
fn section(
    set: &[&WorkspacePreview],
    diff: &Selection,
    commands: &Commands,
    budget: usize,
) -> Option<String> {
    let others: Vec<_> = set[1..].iter().map(|entry| entry.name.as_str()).collect();
    let mut text = format!(
        "\n<details><summary>Diff of <code>{}</code>",
        plain_name(&set[0].name)
    );
    text += &match others.len() {
        0 => "</summary>\n".to_owned(),
        number => format!(
            " and {number} more</summary>\n\nThe same changes are planned in {}. Unchanged and masked values can differ.\n",
            names(&others)
        ),
    };

    let command = commands.plan(&set[..1]);
    let budget = budget.checked_sub(text.len() + command.len() + OVERHEAD_BYTES + CLOSING.len())?;

    let Selection { blocks, omitted } = diff.within(budget);
    let shown: Vec<_> = blocks.into_iter().map(|block| block.text).collect();
    if !shown.is_empty() {
        text += &format!("\n```diff\n{}```\n", shown.join("\n"));
    }
    if !omitted.is_empty() {
        text += &format!(
            "\n_Omitted for size: {}._ To see the whole diff, run {command}.\n",
            describe(&omitted)
        );
    }
    text += CLOSING;
    Some(text)
}

/// Describes the parts of a diff that were omitted, such as `2 resource changes, 1 other section`.
fn describe(omitted: &BTreeMap<Kind, usize>) -> String {
    let mut counts = BTreeMap::<Kind, usize>::new();
    for (kind, number) in omitted {
        let group = if *kind == Kind::Caption {
            Kind::Other
        } else {
            *kind
        };
        *counts.entry(group).or_default() += number;
    }

    let parts = counts.into_iter().map(|(kind, number)| match kind {
        Kind::Destruction => format!("{} to destroy or replace", count(number, "resource")),
        Kind::SideEffect if number == 1 => "1 provisioner or action".to_owned(),
        Kind::SideEffect => format!("{number} provisioners or actions"),
        Kind::Outlier => count(number, "unusual change"),
        Kind::Change => count(number, "resource change"),
        Kind::Caption | Kind::Other => count(number, "other section"),
    });
    parts.collect::<Vec<_>>().join(", ")
}
