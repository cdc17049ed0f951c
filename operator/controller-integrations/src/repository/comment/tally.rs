//! Orders and counts the previews of a pull request.

use ashlar_api::{PreviewPhase, WorkspacePreview};

use super::markdown::{count, plain_name};
use crate::{
    preview::{basis::Caveat, chain::MAX_DEPENDENTS, check_state::CheckState},
    repository::model::{omissions::Omissions, target::Following},
};

/// GitHub's limit for the description of a commit status.
const MAX_MESSAGE_CHARS: usize = 140;
const CAVEATS: [(Caveat, &str); 3] = [
    (Caveat::Conflict, "; conflicts with the target"),
    (Caveat::Deferred, "; preview incomplete"),
    (Caveat::Removed, "; directory removed"),
];

/// The message of the PullRequest's status and of the commit status. It drops names until it fits.
pub(in crate::repository) fn summarize(
    workspaces: Vec<&WorkspacePreview>,
    omissions: &Omissions,
    following: Following,
) -> String {
    let entries = affected(workspaces);
    let nothing = match (following, omissions.is_empty()) {
        (Following::Target, true) => "No Workspace is affected",
        (Following::Target, false) => "No previewed Workspace changes",
        (Following::Others, true) => "No Workspace follows the target branch",
        (Following::Others, false) => "No previewed Workspace follows the target branch",
    };
    let named = describe(&entries, |group| {
        let names = Vec::from_iter(group.iter().map(|entry| plain_name(&entry.name)));
        format!(" ({})", names.join(", "))
    });
    let (named, counted) = match entries.is_empty() {
        true => (nothing.to_owned(), nothing.to_owned()),
        false => (named, headline(&entries)),
    };
    let caveats = CAVEATS
        .into_iter()
        .filter(|(caveat, _)| entries.iter().any(|entry| caveat.applies_to(entry)));
    let mut long = String::from_iter(caveats.map(|(_, text)| text));
    if omissions.exceeds_limit {
        long += &format!("; stopped at {MAX_DEPENDENTS} dependents");
    }
    let mut short = long.clone();
    if !omissions.is_empty() {
        let workspaces = omissions
            .unpreviewed
            .iter()
            .chain(&omissions.terminating)
            .chain(&omissions.dependents);
        let mut names = Vec::from_iter(workspaces.map(|name| plain_name(name)));
        names.extend(
            omissions
                .namespaces
                .iter()
                .map(|name| format!("dependents in {}", plain_name(name))),
        );
        long += &format!("; not covered ({})", names.join(", "));
        short += "; others not covered";
    }
    let candidates = [
        format!("{named}{long}"),
        format!("{counted}{long}"),
        format!("{named}{short}"),
    ];
    let fitting = candidates
        .into_iter()
        .find(|text| text.len() <= MAX_MESSAGE_CHARS);
    fitting.unwrap_or_else(|| {
        format!(
            "{counted:.width$}{short}",
            width = MAX_MESSAGE_CHARS.saturating_sub(short.len())
        )
    })
}

/// The affected Workspaces, in the order in which a reviewer should see them.
pub(in crate::repository) fn affected<'a>(
    workspaces: impl IntoIterator<Item = &'a WorkspacePreview>,
) -> Vec<&'a WorkspacePreview> {
    let mut entries = Vec::from_iter(workspaces);
    entries.retain(|entry| entry.phase != PreviewPhase::Unaffected);
    entries.sort_by_key(|entry| (result(entry).0, destroys(entry) == 0));
    entries
}

/// The rank of a preview's result, the most urgent first, and its labels in a sentence and in the table.
pub(super) fn result(entry: &WorkspacePreview) -> (u8, &'static str, &'static str) {
    match entry.phase {
        PreviewPhase::Denied => (0, "denied", "**Denied**"),
        PreviewPhase::Failed => (1, "failed", "**Failed**"),
        PreviewPhase::Planned => match CheckState::of(entry) {
            CheckState::Inconclusive => (2, "with an inconclusive check", "**Check inconclusive**"),
            CheckState::Pending => (3, "being checked", "Being checked"),
            CheckState::Decided if entry.is_provisional() => (5, "provisional", "Provisional"),
            CheckState::Decided => (4, "with changes", "Planned"),
        },
        PreviewPhase::Waiting if Caveat::NotPlanned.applies_to(entry) => (6, "not planned", "Not planned"),
        PreviewPhase::Waiting => (7, "waiting", "Waiting"),
        PreviewPhase::Pending => (8, "pending", "Pending"),
        PreviewPhase::Skipped => (9, "skipped", "Skipped"),
        PreviewPhase::NoChanges => (10, "without changes", "No changes"),
        PreviewPhase::Unaffected => (11, "unaffected", "Unaffected"),
    }
}

/// The number of resource instances that the plan destroys or replaces.
pub(super) fn destroys(entry: &WorkspacePreview) -> usize {
    let planned = entry.plan.as_ref().map_or(0, |plan| plan.destroys);
    usize::try_from(planned)
        .unwrap_or(0)
        .max(entry.destructions.len())
}

/// The counts of the entries that [`affected`] returned. They contain no user text.
pub(super) fn headline(entries: &[&WorkspacePreview]) -> String {
    describe(entries, |_| String::new())
}

fn describe(entries: &[&WorkspacePreview], detail: impl Fn(&[&WorkspacePreview]) -> String) -> String {
    let mut parts = Vec::new();
    for group in entries.chunk_by(|first, second| result(first) == result(second)) {
        let (_, label, _) = result(group[0]);
        let subject = match (group.len(), parts.is_empty()) {
            (length, true) => count(length, "Workspace"),
            (length, false) => length.to_string(),
        };
        parts.push(format!("{subject} {label}{}", detail(group)));
    }
    let total = entries.iter().map(|entry| destroys(entry));
    match total.fold(0, usize::saturating_add) {
        0 => parts.join(", "),
        total => format!("{}; {} to destroy", parts.join(", "), count(total, "resource")),
    }
}
