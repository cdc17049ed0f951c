//! The sections of a comment that summarize the previews. Only a detailed comment shows diagnostics.

use std::collections::BTreeMap;

use ashlar_api::{CheckPhase, PreviewPhase, RuleEffect, WorkspacePreview, escape_controls};
use ashlar_controller_model::message::truncate_to;
use ashlar_controller_reconciler::workspace::proposal::Forecast;

use super::{
    budget::Section,
    checks,
    commands::Commands,
    forecast,
    markdown::{code, count, fenced_line, list, name, prose, short_hash},
    repeats::{combine, names},
    table, tally,
};
use crate::{
    preview::{chain::MAX_DEPENDENTS, check_state::CheckState, entry::MAX_RULES},
    repository::model::omissions::Omissions,
};

const MAX_OMISSIONS: usize = 20;
const MAX_ERROR_BYTES: usize = 2000;

pub(super) fn rules(entries: &[&WorkspacePreview], is_open: bool, is_detailed: bool) -> Section {
    let mut items = Vec::new();
    for (effect, singular, plural) in [
        (RuleEffect::Deny, "**is denied**", "**are denied**"),
        (RuleEffect::RequireApproval, "needs approval", "need approval"),
        (RuleEffect::Warn, "has a warning", "have a warning"),
    ] {
        let results = entries.iter().flat_map(|entry| {
            let rules = entry
                .rules
                .iter()
                .take(MAX_RULES)
                .map(|result| (result.effect, &result.message));
            let matched = entry
                .checks
                .iter()
                .filter(|check| check.phase == CheckPhase::Matched);
            rules
                .chain(matched.map(|check| (check.effect.unwrap_or_default(), &check.message)))
                .filter(move |(found, message)| *found == effect && !message.is_empty())
                .map(|(_, message)| (message, entry.name.as_str()))
        });
        for (message, workspaces) in combine(results) {
            let label = if workspaces.len() == 1 { singular } else { plural };
            items.push(format!("- {} {label}: {}\n", names(&workspaces), prose(message)));
        }
    }
    items.extend(checks::items(entries, is_open, is_detailed));
    Section::new("#### Policy rules\n\n", items)
}

/// After the merge, the outcomes replace the last column.
pub(super) fn workspaces(entries: &[&WorkspacePreview], is_open: bool) -> [Section; 2] {
    const DIGEST_CELL: usize = 2;
    let rows = entries.iter().map(|entry| {
        let phase = match entry.phase {
            PreviewPhase::Pending | PreviewPhase::Waiting if !is_open => "Not previewed",
            _ if !is_open && CheckState::of(entry) != CheckState::Decided => "Not checked",
            _ => tally::result(entry).2,
        };
        let plan = entry.plan.as_ref();
        let changes = plan.map(|plan| match plan.outputs {
            0 => code(&plan.summary),
            outputs => format!("{}, {}", code(&plan.summary), count(outputs, "output")),
        });
        let digest = plan
            .filter(|plan| !plan.is_provisional())
            .map(|plan| short_hash(&plan.digest));
        let mut cells = vec![
            phase.to_owned(),
            changes.unwrap_or_default(),
            digest.unwrap_or_default(),
        ];
        cells.extend(is_open.then(|| forecast::effect(entry)));
        (entry.name.as_str(), cells)
    });
    let (title, header) = match is_open {
        true => (
            "#### Workspaces\n\nThe last column is a forecast. Each Workspace plans again after the merge, and later changes can still stop its apply.\n\n",
            "| Workspace | Result | Changes | Digest | If merged |\n|---|---|---|---|---|\n",
        ),
        false => (
            "#### Workspaces\n\n",
            "| Workspace | Result | Changes | Digest |\n|---|---|---|---|\n",
        ),
    };
    table::sections(title, header, &Vec::from_iter(rows), Some(DIGEST_CELL))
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
        let examples = Vec::from_iter(messages.iter().map(|(_, same)| same[0]));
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

/// The entries have the same reason.
fn failure(entries: &[&WorkspacePreview]) -> String {
    let subject = names(&Vec::from_iter(entries.iter().map(|entry| entry.name.as_str())));
    match &entries[0].reason {
        Some(reason) => format!("{subject} failed with {}.", code(reason)),
        None => format!("{subject} failed."),
    }
}

pub(super) fn notes(entries: &[&WorkspacePreview], forecasts: &BTreeMap<String, Forecast>) -> Section {
    let mut items = Vec::new();
    for entry in entries {
        let message = entry.message.as_ref().filter(|_| !is_failed(entry));
        let notes = message.into_iter().chain(&entry.notes).map(|note| prose(note));
        let predicted = forecasts.get(&entry.name).into_iter().flat_map(forecast::notes);
        items.extend(predicted.chain(notes).map(|note| (note, entry.name.as_str())));
    }
    let items = combine(items)
        .into_iter()
        .map(|(note, workspaces)| format!("- {}: {note}\n", names(&workspaces)));
    Section::new("#### Notes\n\n", items)
}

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
    let items = groups.into_iter().filter(|(_, names)| !names.is_empty());
    let items = items.map(|(label, names)| {
        format!(
            "- {label}: {}.\n",
            list(names, MAX_OMISSIONS, |other| name(other))
        )
    });
    let limit = format!("- Previews with planned outputs stopped at {MAX_DEPENDENTS} dependents.\n");
    Section::new(
        "#### Not covered\n\n",
        items.chain(omissions.exceeds_limit.then_some(limit)),
    )
}
