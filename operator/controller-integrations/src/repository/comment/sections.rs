//! The sections of a comment that summarize the previews. Only [`errors`] shows diagnostics.

use std::collections::BTreeMap;

use ashlar_api::{PreviewPhase, RuleEffect, WorkspacePreview, escape_controls};
use ashlar_controller_model::message::truncate_to;
use ashlar_controller_reconciler::workspace::proposal::Forecast;

use super::{
    budget::Section,
    commands::Commands,
    forecast,
    markdown::{code, count, fenced_line, list, name, prose, row, short_hash},
    tally::destroys,
};
use crate::repository::{entry::MAX_RULES, omissions::Omissions};

const MAX_ADDRESSES: usize = 10;
const MAX_OMISSIONS: usize = 20;
const MAX_ERROR_BYTES: usize = 2000;

pub(super) fn destructions(entries: &[&WorkspacePreview]) -> Section {
    let items = entries.iter().filter(|entry| destroys(entry) > 0).map(|entry| {
        let total = destroys(entry);
        let mut text = format!(
            "- {} destroys or replaces **{}**\n",
            name(&entry.name),
            count(total, "resource")
        );
        let addresses = entry.destructions.iter().map(|address| code(address));
        let shown = Vec::from_iter(addresses.filter(|span| !span.is_empty()).take(MAX_ADDRESSES));
        text.extend(shown.iter().map(|address| format!("  - {address}\n")));
        if !shown.is_empty() && total > shown.len() {
            text += &format!("  - and {} more\n", total - shown.len());
        }
        text
    });
    Section::new("#### Destructions\n\n", items)
}

pub(super) fn rules(entries: &[&WorkspacePreview]) -> Section {
    let mut items = Vec::new();
    for (effect, label) in [
        (RuleEffect::Deny, "**is denied**"),
        (RuleEffect::RequireApproval, "needs approval"),
        (RuleEffect::Warn, "has a warning"),
    ] {
        for entry in entries {
            for result in entry.rules.iter().take(MAX_RULES) {
                if result.effect == effect && !result.message.is_empty() {
                    let (name, message) = (name(&entry.name), prose(&result.message));
                    items.push(format!("- {name} {label}: {message}\n"));
                }
            }
        }
    }
    Section::new("#### Policy rules\n\n", items)
}

/// After the merge, the outcomes replace the last column.
pub(super) fn workspaces(entries: &[&WorkspacePreview], is_open: bool) -> Section {
    let rows = entries.iter().map(|entry| {
        let phase = match entry.phase {
            PreviewPhase::Pending | PreviewPhase::Waiting if !is_open => "Not previewed",
            PreviewPhase::Pending => "Pending",
            PreviewPhase::Waiting => "Waiting",
            PreviewPhase::Unaffected => "Unaffected",
            PreviewPhase::Skipped => "Skipped",
            PreviewPhase::NoChanges => "No changes",
            PreviewPhase::Planned => "Planned",
            PreviewPhase::Denied => "**Denied**",
            PreviewPhase::Failed => "**Failed**",
        };
        let plan = entry.plan.as_ref();
        let changes = plan.map(|plan| match plan.outputs {
            0 => code(&plan.summary),
            outputs => format!("{}, {}", code(&plan.summary), count(outputs, "output")),
        });
        let mut cells = vec![
            name(&entry.name),
            phase.to_owned(),
            changes.unwrap_or_default(),
            plan.map(|plan| short_hash(&plan.digest)).unwrap_or_default(),
        ];
        cells.extend(is_open.then(|| forecast::effect(entry)));
        row(&cells)
    });
    let heading = match is_open {
        true => {
            "#### Workspaces\n\nThe last column is a forecast. Each Workspace plans again after the merge, and later changes can still stop its apply.\n\n\
             | Workspace | Result | Changes | Digest | If merged |\n|---|---|---|---|---|\n"
        }
        false => "#### Workspaces\n\n| Workspace | Result | Changes | Digest |\n|---|---|---|---|\n",
    };
    Section::new(heading, rows)
}

/// The failures with their diagnostics.
pub(super) fn errors(entries: &[&WorkspacePreview]) -> Section {
    let items = entries.iter().filter(|entry| is_failed(entry)).map(|entry| {
        let mut text = format!("\n{}\n", failure(entry));
        if let Some(message) = &entry.message {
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
    let items = entries.iter().filter(|entry| is_failed(entry)).map(|entry| {
        let (failure, command) = (failure(entry), commands.plan(entry));
        format!("- {failure} To see the error, run {command}.\n")
    });
    Section::new("#### Errors\n\n", items)
}

fn is_failed(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::Failed
}

fn failure(entry: &WorkspacePreview) -> String {
    match &entry.reason {
        Some(reason) => format!("{} failed with {}.", name(&entry.name), code(reason)),
        None => format!("{} failed.", name(&entry.name)),
    }
}

pub(super) fn notes(entries: &[&WorkspacePreview], forecasts: &BTreeMap<String, Forecast>) -> Section {
    let mut items = Vec::new();
    for entry in entries {
        let message = entry.message.as_ref().filter(|_| !is_failed(entry));
        let notes = message.into_iter().chain(&entry.notes).map(|note| prose(note));
        let predicted = forecasts.get(&entry.name).into_iter().flat_map(forecast::notes);
        for note in predicted.chain(notes) {
            items.push(format!("- {}: {note}\n", name(&entry.name)));
        }
    }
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
            "Workspaces that are possibly affected, because they depend on outputs that may change",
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
    Section::new("#### Not covered\n\n", items)
}
