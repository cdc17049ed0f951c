//! Orders and counts the previews of a pull request.

use ashlar_api::{PreviewPhase, PreviewResult, WorkspacePreview};

use super::markdown::{count, plain_name};

/// GitHub's limit for the description of a commit status.
const MAX_MESSAGE_CHARS: usize = 140;
/// The phases of affected Workspaces, the most urgent first.
const PHASES: [(PreviewPhase, &str); 7] = [
    (PreviewPhase::Denied, "denied"),
    (PreviewPhase::Failed, "failed"),
    (PreviewPhase::Planned, "with changes"),
    (PreviewPhase::Waiting, "waiting"),
    (PreviewPhase::Pending, "pending"),
    (PreviewPhase::Skipped, "skipped"),
    (PreviewPhase::NoChanges, "without changes"),
];

/// The result and the message of the PullRequest's status and of the commit status.
pub(crate) fn summarize(workspaces: &[WorkspacePreview]) -> (PreviewResult, String) {
    let entries = affected(workspaces);
    let has = |phases: [PreviewPhase; 2]| entries.iter().any(|entry| phases.contains(&entry.phase));
    let result = if has([PreviewPhase::Denied, PreviewPhase::Failed]) {
        PreviewResult::Failed
    } else if has([PreviewPhase::Pending, PreviewPhase::Waiting]) {
        PreviewResult::Pending
    } else {
        PreviewResult::Succeeded
    };
    if entries.is_empty() {
        return (result, "No Workspace is affected".to_owned());
    }
    let named = describe(&entries, |group| {
        let names = Vec::from_iter(group.iter().map(|entry| plain_name(&entry.name)));
        format!(" ({})", names.join(", "))
    });
    let message = match named.len() <= MAX_MESSAGE_CHARS {
        true => named,
        false => headline(&entries).chars().take(MAX_MESSAGE_CHARS).collect(),
    };
    (result, message)
}

/// The affected Workspaces, in the order in which a reviewer should see them.
pub(super) fn affected(workspaces: &[WorkspacePreview]) -> Vec<&WorkspacePreview> {
    let mut entries = Vec::from_iter(workspaces);
    entries.retain(|entry| entry.phase != PreviewPhase::Unaffected);
    entries.sort_by_key(|entry| {
        let urgency = PHASES.iter().position(|(phase, _)| *phase == entry.phase);
        (urgency, destroys(entry) == 0)
    });
    entries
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
    for (phase, label) in PHASES {
        let group = Vec::from_iter(entries.iter().copied().filter(|entry| entry.phase == phase));
        let subject = match (group.len(), parts.is_empty()) {
            (0, _) => continue,
            (length, true) => count(length, "Workspace"),
            (length, false) => length.to_string(),
        };
        parts.push(format!("{subject} {label}{}", detail(&group)));
    }
    let total = entries.iter().map(|entry| destroys(entry));
    match total.fold(0, usize::saturating_add) {
        0 => parts.join(", "),
        total => format!("{}; {} to destroy", parts.join(", "), count(total, "resource")),
    }
}
