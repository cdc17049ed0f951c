//! The sections of a pull request comment that summarize the previews. An *entry* is the preview of one Workspace.
//!
//! Diagnostics can quote values, so only a *detailed* comment shows them. It uses `errors`, and any other comment uses
//! `failures`.

use std::collections::BTreeMap;

use crate::forecast::Forecast;
use ashlar_api::truncate_to;
use ashlar_api::{CheckPhase, PreviewPhase, PullRequestState, RuleEffect, WorkspacePreview, escape_controls};

use super::{
    budget::Section,
    checks,
    commands::Commands,
    forecast,
    markdown::{code, count, fenced_line, list, name, prose, short_hash},
    repeats::{combine, names},
    table::{self, TableRow},
    tally,
};
use crate::{
    check_state::CheckState,
    omissions::{MAX_DEPENDENTS, Omissions},
};

/// How many rule results a comment lists. An entry records more only if the further results can stop the plan.
pub const MAX_RULES: usize = 5;
const MAX_OMISSIONS: usize = 20;
const MAX_ERROR_BYTES: usize = 2000;

/// The rules that matched, the strictest effect first, and the state of the checks.
pub(super) fn rules(entries: &[&WorkspacePreview], state: PullRequestState, is_detailed: bool) -> Section {
    let mut items = Vec::new();
    for effect in [RuleEffect::Deny, RuleEffect::RequireApproval, RuleEffect::Warn] {
        let matches = entries
            .iter()
            .flat_map(|entry| matched_rules(entry, effect).map(|message| (message, entry.name.as_str())));
        for (message, workspaces) in combine(matches) {
            let label = effect_label(effect, workspaces.len());
            items.push(format!("- {} {label}: {}\n", names(&workspaces), prose(message)));
        }
    }

    items.extend(checks::items(entries, state, is_detailed));
    Section::new("#### Policy rules\n\n", items)
}

/// The messages of the rules and checks with this effect that match the entry's plan.
fn matched_rules(entry: &WorkspacePreview, effect: RuleEffect) -> impl Iterator<Item = &String> {
    let rules = entry
        .rules
        .iter()
        .take(MAX_RULES)
        .map(|result| (result.effect, &result.message));
    let checks = entry
        .checks
        .iter()
        .filter(|check| check.phase == CheckPhase::Matched)
        .map(|check| (check.effect.unwrap_or_default(), &check.message));

    rules
        .chain(checks)
        .filter(move |(found, message)| *found == effect && !message.is_empty())
        .map(|(_, message)| message)
}

/// The words that follow the names of `workspace_count` Workspaces.
fn effect_label(effect: RuleEffect, workspace_count: usize) -> &'static str {
    match (effect, workspace_count) {
        (RuleEffect::Deny, 1) => "**is denied**",
        (RuleEffect::Deny, _) => "**are denied**",
        (RuleEffect::RequireApproval, 1) => "needs approval",
        (RuleEffect::RequireApproval, _) => "need approval",
        (RuleEffect::Warn, 1) => "has a warning",
        (RuleEffect::Warn, _) => "have a warning",
    }
}

/// The table of Workspaces, in which many equal rows become one, and a collapsed table with every row. Only an open
/// pull request has the last column, which forecasts the effect of the merge.
pub(super) fn workspaces(entries: &[&WorkspacePreview], state: PullRequestState) -> [Section; 2] {
    // Rows that differ only in this cell count as equal.
    const DIGEST_CELL: usize = 2;

    let rows: Vec<_> = entries.iter().map(|entry| workspace_row(entry, state)).collect();
    let (title, header) = if state == PullRequestState::Open {
        (
            "#### Workspaces\n\nThe last column is a forecast. Each Workspace plans again after the merge, and later changes can still stop its apply.\n\n",
            "| Workspace | Result | Changes | Digest | If merged |\n|---|---|---|---|---|\n",
        )
    } else {
        (
            "#### Workspaces\n\n",
            "| Workspace | Result | Changes | Digest |\n|---|---|---|---|\n",
        )
    };
    table::sections(title, header, &rows, Some(DIGEST_CELL))
}

fn workspace_row(entry: &WorkspacePreview, state: PullRequestState) -> TableRow<'_> {
    let is_open = state == PullRequestState::Open;
    let result = match entry.phase {
        PreviewPhase::Pending | PreviewPhase::Waiting if !is_open => "Not previewed",
        _ if !is_open && CheckState::of(entry) != CheckState::Decided => "Not checked",
        _ => tally::label(entry).in_table,
    };
    let changes = match &entry.plan {
        Some(plan) if plan.outputs == 0 => code(&plan.summary),
        Some(plan) => format!("{}, {}", code(&plan.summary), count(plan.outputs, "output")),
        None => String::new(),
    };
    let digest = match &entry.plan {
        Some(plan) if plan.has_digest() => short_hash(&plan.digest),
        _ => String::new(),
    };

    let mut cells = vec![result.to_owned(), changes, digest];
    if is_open {
        cells.push(forecast::effect(entry));
    }
    TableRow {
        workspace: &entry.name,
        cells,
    }
}

/// The failures with their diagnostics.
pub(super) fn errors(entries: &[&WorkspacePreview]) -> Section {
    let failed = entries.iter().copied().filter(|entry| is_failed(entry));
    let sets = combine(failed.map(|entry| ((&entry.reason, &entry.message), entry)));

    let items = sets.into_iter().map(|((_, message), set)| {
        let mut text = format!("\n{}\n", failure(&set));
        if let Some(message) = message {
            let message = escape_controls(&truncate_to(message, MAX_ERROR_BYTES));
            text += "\n```text\n";
            text.extend(truncate_to(&message, MAX_ERROR_BYTES).lines().map(fenced_line));
            text += "```\n";
        }
        text
    });
    Section::new("#### Errors\n", items)
}

/// The failures without their diagnostics, which can quote values.
pub(super) fn failures(entries: &[&WorkspacePreview], commands: &Commands) -> Section {
    let failed = entries.iter().copied().filter(|entry| is_failed(entry));
    let sets = combine(failed.map(|entry| (&entry.reason, entry)));

    let items = sets.into_iter().map(|(_, set)| {
        let messages = combine(set.iter().map(|entry| (&entry.message, *entry)));
        let examples: Vec<_> = messages.iter().map(|(_, same)| same[0]).collect();
        let errors = match examples.len() {
            1 => "error".to_owned(),
            number => format!("{number} different errors"),
        };
        format!(
            "- {} To see the {errors}, run {}.\n",
            failure(&set),
            commands.plan(&examples)
        )
    });
    Section::new("#### Errors\n\n", items)
}

fn is_failed(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::Failed
}

/// The sentence that reports the failure of entries with the same reason.
fn failure(entries: &[&WorkspacePreview]) -> String {
    let workspaces: Vec<_> = entries.iter().map(|entry| entry.name.as_str()).collect();
    let subject = names(&workspaces);
    match &entries[0].reason {
        Some(reason) => format!("{subject} failed with {}.", code(reason)),
        None => format!("{subject} failed."),
    }
}

/// The notes about each Workspace: those of its forecast, and then the message and the notes of its preview. The
/// message of a failed preview is omitted, because it belongs to the section for errors.
pub(super) fn notes(entries: &[&WorkspacePreview], forecasts: &BTreeMap<String, Forecast>) -> Section {
    let mut items = Vec::new();
    for entry in entries {
        let message = entry
            .message
            .as_ref()
            .filter(|_| entry.reason.is_none() && !is_failed(entry));
        let notes = message.into_iter().chain(&entry.notes).map(|note| prose(note));
        let predicted = forecasts.get(&entry.name).into_iter().flat_map(forecast::notes);
        let notes = not_previewed(entry).into_iter().chain(notes);
        items.extend(predicted.chain(notes).map(|note| (note, entry.name.as_str())));
    }

    let items = combine(items)
        .into_iter()
        .map(|(note, workspaces)| format!("- {}: {note}\n", names(&workspaces)));
    Section::new("#### Notes\n\n", items)
}

fn not_previewed(entry: &WorkspacePreview) -> Option<String> {
    let edits = entry.not_previewed();
    let edits = (!edits.is_empty()).then(|| list(edits, MAX_OMISSIONS, |edit| code(edit)))?;
    let acceptance = match crate::finding::awaits_acceptance(entry) {
        true => "",
        false => " An approver has accepted that.",
    };
    let failure = match &entry.reason {
        Some(reason) if !is_failed(entry) => format!(" Without them, the plan fails with {}.", code(reason)),
        _ => String::new(),
    };
    Some(format!(
        "These edits are **not previewed**, and can change the plan: {edits}.{failure}{acceptance}"
    ))
}

/// What the previews do not cover.
pub(super) fn omissions(omissions: &Omissions) -> Section {
    let groups = [
        (
            "Workspaces that use this repository, but are not previewed here (that needs `spec.pullRequests` with this Repository, and a branch)",
            &omissions.unpreviewed,
        ),
        ("Workspaces that are being deleted", &omissions.terminating),
        (
            "Workspaces that are possibly affected, because they depend on outputs that may change (see `spec.pullRequests.upstreamOutputs: Planned`)",
            &omissions.dependents,
        ),
        (
            "Namespaces with which such outputs are shared",
            &omissions.namespaces,
        ),
    ];

    let mut items = Vec::new();
    for (label, names) in groups {
        if !names.is_empty() {
            let names = list(names, MAX_OMISSIONS, |other| name(other));
            items.push(format!("- {label}: {names}.\n"));
        }
    }
    if omissions.exceeds_limit {
        items.push(format!(
            "- Previews with planned outputs stopped at {MAX_DEPENDENTS} dependents.\n"
        ));
    }
    Section::new("#### Not covered\n\n", items)
}
