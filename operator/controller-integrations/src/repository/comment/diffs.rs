//! The collapsed sections of a comment that show the diffs.

use std::collections::BTreeMap;

use ashlar_api::{PlanDiff, PlanReview, WorkspacePreview};

use super::{
    blocks::{self, Block, Kind},
    budget::{self, NOTICE_BYTES},
    commands::Commands,
    markdown::{count, plain_name},
};

/// A smaller share would show hardly any resource, so fewer diffs are shown instead.
const MIN_SHARE_BYTES: usize = 1500;
/// Bytes reserved for the Markdown code fence and the note about omitted blocks, excluding the note's command.
const OVERHEAD_BYTES: usize = 300;
const CLOSING: &str = "\n</details>\n";

/// Returns at most `budget` bytes, if that is at least [`NOTICE_BYTES`].
pub(super) fn render(
    entries: &[&WorkspacePreview],
    diffs: &BTreeMap<String, PlanDiff>,
    commands: &Commands,
    budget: usize,
) -> String {
    let budget = budget.saturating_sub(NOTICE_BYTES);
    let planned = Vec::from_iter(entries.iter().copied().filter(|entry| entry.plan.is_some()));
    let available = planned
        .iter()
        .filter_map(|entry| Some((*entry, diffs.get(&entry.name)?)));
    let shown = Vec::from_iter(available.take(budget / MIN_SHARE_BYTES));
    let mut sections = budget::share(
        &shown,
        budget,
        |(_, diff)| diff.text.len(),
        |(entry, diff), share| section(entry, diff, commands, share).unwrap_or_default(),
    );
    sections.retain(|section| !section.is_empty());
    let missing = planned.len() - sections.len();
    if missing > 0 {
        sections.push(format!(
            "\n_No diff is shown for {}._\n",
            count(missing, "Workspace")
        ));
    }
    sections.concat()
}

/// Returns `None` if not even an empty section fits.
fn section(entry: &WorkspacePreview, diff: &PlanDiff, commands: &Commands, budget: usize) -> Option<String> {
    let mut text = format!(
        "\n<details><summary>Diff of <code>{}</code></summary>\n",
        plain_name(&entry.name)
    );
    let command = commands.plan(entry);
    let budget = budget.checked_sub(text.len() + command.len() + OVERHEAD_BYTES + CLOSING.len())?;

    let (review, changes) = PlanReview::split(diff);
    let side_effects = review.as_ref().map(blocks::side_effects).unwrap_or_default();
    let mut blocks = blocks::split(changes);
    blocks.extend(side_effects.iter().map(|text| Block {
        kind: Kind::SideEffect,
        text,
    }));
    let (shown, omitted) = select(&blocks, budget);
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

/// Returns the rendered blocks that fit, in their order, and the kinds of the others.
fn select(blocks: &[Block<'_>], mut budget: usize) -> (Vec<String>, Vec<Kind>) {
    let mut by_priority = Vec::from_iter(blocks.iter().enumerate());
    by_priority.sort_by_key(|(_, block)| block.kind);
    let (mut shown, mut omitted) = (BTreeMap::new(), Vec::new());
    for (index, block) in by_priority {
        // The first check avoids escaping most of a large diff.
        let text = (block.text.len() < budget).then(|| block.render());
        match text.filter(|text| text.len() < budget) {
            Some(text) => {
                // An empty line separates the blocks.
                budget -= text.len() + 1;
                shown.insert(index, text);
            }
            None => omitted.push(block.kind),
        }
    }
    (shown.into_values().collect(), omitted)
}

fn describe(omitted: &[Kind]) -> String {
    let mut counts = BTreeMap::<Kind, usize>::new();
    for kind in omitted {
        let group = if *kind == Kind::Caption {
            Kind::Other
        } else {
            *kind
        };
        *counts.entry(group).or_default() += 1;
    }
    let parts = counts.into_iter().map(|(kind, number)| match kind {
        Kind::Destruction => format!("{} to destroy or replace", count(number, "resource")),
        Kind::SideEffect if number == 1 => "1 provisioner or action".to_owned(),
        Kind::SideEffect => format!("{number} provisioners or actions"),
        Kind::Change => count(number, "resource change"),
        Kind::Caption | Kind::Other => count(number, "other section"),
    });
    Vec::from_iter(parts).join(", ")
}
