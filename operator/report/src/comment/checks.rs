//! The parts of a pull request's comment that report checks.
//!
//! A *check* is a container that examines a masked plan for a policy rule. It *matches* if its exit code triggers the
//! rule. An *entry* is the preview for one Workspace. Only a detailed comment shows the errors of checks, their output,
//! and the names of the masked attributes.

use std::collections::BTreeMap;

use ashlar_api::truncate_to;
use ashlar_api::{CheckPhase, CheckResult, MaskedAttributes, PullRequestState, WorkspacePreview};

use super::{
    budget::Section,
    commands::Commands,
    markdown::{code, count, fenced_line, prose},
    repeats::{combine, names},
};

/// The limit for one output, after escaping.
const MAX_OUTPUT_BYTES: usize = 8000;
const MAX_LINE_BYTES: usize = 1000;

/// The output of checks, by the checksum of its Plan object.
pub type CheckOutputs = BTreeMap<String, String>;

/// The checks of all entries. Checks that passed are sorted to the end.
pub fn ranked_checks<'a>(entries: &[&'a WorkspacePreview]) -> Vec<(&'a WorkspacePreview, &'a CheckResult)> {
    let mut pairs: Vec<_> = entries
        .iter()
        .flat_map(|&entry| entry.checks.iter().map(move |check| (entry, check)))
        .collect();
    pairs.sort_by_key(|(_, check)| check.phase == CheckPhase::Passed);
    pairs
}

/// The list items for the checks that did not match, and for masked attributes. `sections::rules` lists
/// the checks that matched.
pub(super) fn items(
    entries: &[&WorkspacePreview],
    state: PullRequestState,
    is_detailed: bool,
) -> Vec<String> {
    let is_open = state == PullRequestState::Open;
    let mut items = Vec::new();
    for (entry, check) in ranked_checks(entries) {
        let result = match check.phase {
            CheckPhase::Matched => continue,
            CheckPhase::Passed => "passed",
            CheckPhase::Pending | CheckPhase::Inconclusive if !is_open => "had no result before the merge",
            CheckPhase::Pending => "has not finished",
            CheckPhase::Inconclusive => "is **inconclusive**",
        };
        let mut text = format!("The check of rule {} {result}.", code(&check.rule));
        if is_detailed && check.phase == CheckPhase::Inconclusive {
            text += &format!(" {}", prose(&check.message));
        }
        items.push((text, entry.name.as_str()));
    }

    for entry in entries {
        if let Some(masked) = entry.checks.iter().find_map(|check| check.masked.as_ref()) {
            items.push((describe_masked(masked, is_detailed), entry.name.as_str()));
        }
    }

    combine(items)
        .into_iter()
        .map(|(text, workspaces)| format!("- {}: {text}\n", names(&workspaces)))
        .collect()
}

fn describe_masked(masked: &MaskedAttributes, is_detailed: bool) -> String {
    let text = format!(
        "Masking hides {} from checks",
        count(masked.count, "changed attribute")
    );
    let shown: Vec<_> = masked
        .attributes
        .iter()
        .map(|attribute| code(attribute))
        .collect();
    if !is_detailed || shown.is_empty() {
        return text + ".";
    }

    let is_complete = usize::try_from(masked.count) == Ok(shown.len());
    let separator = if is_complete { ":" } else { ", including" };
    format!("{text}{separator} {}.", shown.join(", "))
}

/// The collapsed section with the output of checks. An output that several Workspaces share appears once.
pub(super) fn output(entries: &[&WorkspacePreview], outputs: &CheckOutputs, commands: &Commands) -> Section {
    let published = ranked_checks(entries).into_iter().filter_map(|(entry, check)| {
        let output = outputs.get(&check.output.as_ref()?.checksum);
        Some(((&check.rule, output), entry))
    });

    let items = combine(published).into_iter().map(|((rule, output), set)| {
        let workspaces: Vec<_> = set.iter().map(|entry| entry.name.as_str()).collect();
        let mut text = format!("Rule {} in {}:\n\n", code(rule), names(&workspaces));
        let (lines, is_complete) = match output {
            Some(output) => excerpt(output),
            None => (String::new(), false),
        };
        if !lines.is_empty() {
            text += &format!("```text\n{lines}```\n\n");
        }
        if !is_complete {
            text += &format!("To see the whole output, run {}.\n\n", commands.plan(&set));
        }
        text
    });
    Section::new("", items).collapsed("Output of checks")
}

/// The first lines for a code block, and whether they are the whole output.
fn excerpt(output: &str) -> (String, bool) {
    let mut text = String::new();
    let mut is_complete = true;
    for line in output.lines() {
        is_complete &= line.len() <= MAX_LINE_BYTES;
        let line = fenced_line(&truncate_to(line, MAX_LINE_BYTES));
        if text.len() + line.len() > MAX_OUTPUT_BYTES {
            return (text, false);
        }
        text += &line;
    }
    (text, is_complete)
}
