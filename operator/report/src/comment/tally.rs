//! Orders and counts the previews of a pull request.
//!
//! The counts form the comment's headline and the description of the commit status, such as "1 Workspace failed, 2 with
//! changes; 3 resources to destroy". An *entry* is the preview for one Workspace, and the *omissions* are the
//! Workspaces that the merge may change without a preview.

use ashlar_api::{PreviewPhase, WorkspacePreview};

use super::markdown::{count, plain_name};
use crate::{
    basis::Caveat,
    check_state::CheckState,
    omissions::{Following, MAX_DEPENDENTS, ManifestCoverage, Omissions},
};

/// GitHub's limit for the description of a commit status.
const MAX_MESSAGE_CHARS: usize = 140;
const CAVEATS: [(Caveat, &str); 3] = [
    (Caveat::Conflict, "; conflicts with the target"),
    (Caveat::Deferred, "; preview incomplete"),
    (Caveat::Removed, "; directory removed"),
];

/// The message of the PullRequest's status and of the commit status. If it would exceed `MAX_MESSAGE_CHARS`, the names
/// of Workspaces are left out. As a last resort, the counts are truncated.
pub fn summarize(workspaces: Vec<&WorkspacePreview>, omissions: &Omissions, following: Following) -> String {
    let entries = affected(workspaces);
    let (named, counted) = if entries.is_empty() {
        let text = without_entries(omissions, following);
        (text.to_owned(), text.to_owned())
    } else {
        (describe(&entries, listed_names), headline(&entries))
    };

    let caveats = caveats(&entries, omissions);
    let (long_ending, short_ending) = if omissions.is_empty() {
        (caveats.clone(), caveats)
    } else {
        let long = format!("{caveats}; not covered ({})", omitted_names(omissions));
        (long, format!("{caveats}; others not covered"))
    };

    let candidates = [
        format!("{named}{long_ending}"),
        format!("{counted}{long_ending}"),
        format!("{named}{short_ending}"),
    ];
    if let Some(text) = candidates
        .into_iter()
        .find(|text| text.len() <= MAX_MESSAGE_CHARS)
    {
        return text;
    }

    let width = MAX_MESSAGE_CHARS.saturating_sub(short_ending.len());
    format!("{counted:.width$}{short_ending}")
}

/// The start of the message if the pull request affects none of the previewed Workspaces.
fn without_entries(omissions: &Omissions, following: Following) -> &'static str {
    match (following, omissions.is_empty()) {
        (Following::Target, true) if omissions.manifests == ManifestCoverage::Ignored => {
            "No module is affected; manifests are not previewed"
        }
        (Following::Target, true) => "No Workspace is affected",
        (Following::Target, false) => "No previewed Workspace changes",
        (Following::Others, true) => "No Workspace follows the target branch",
        (Following::Others, false) => "No previewed Workspace follows the target branch",
    }
}

fn listed_names(entries: &[&WorkspacePreview]) -> String {
    let names: Vec<_> = entries.iter().map(|entry| plain_name(&entry.name)).collect();
    format!(" ({})", names.join(", "))
}

/// The clauses that qualify the result. Each starts with a semicolon.
fn caveats(entries: &[&WorkspacePreview], omissions: &Omissions) -> String {
    let mut text = String::new();
    for (caveat, clause) in CAVEATS {
        if entries.iter().any(|entry| caveat.applies_to(entry)) {
            text += clause;
        }
    }
    let is_partial = |entry: &&WorkspacePreview| entry.plan.is_some() && !entry.not_previewed().is_empty();
    if entries.iter().any(is_partial) {
        text += "; some edits not previewed";
    }
    if omissions.exceeds_limit {
        text += &format!("; stopped at {MAX_DEPENDENTS} dependents");
    }
    text
}

/// The Workspaces and namespaces that the previews do not cover.
fn omitted_names(omissions: &Omissions) -> String {
    let workspaces = omissions
        .unpreviewed
        .iter()
        .chain(&omissions.terminating)
        .chain(&omissions.dependents)
        .map(|name| plain_name(name));
    let namespaces = omissions
        .namespaces
        .iter()
        .map(|name| format!("dependents in {}", plain_name(name)));
    workspaces.chain(namespaces).collect::<Vec<_>>().join(", ")
}

/// The affected Workspaces, in the order in which a reviewer should see them.
pub fn affected<'a>(workspaces: impl IntoIterator<Item = &'a WorkspacePreview>) -> Vec<&'a WorkspacePreview> {
    let mut entries: Vec<_> = workspaces.into_iter().collect();
    entries.retain(|entry| entry.phase != PreviewPhase::Unaffected);
    entries.sort_by_key(|entry| (label(entry).rank, destroys(entry) == 0));
    entries
}

/// How a comment presents the result of a preview.
#[derive(PartialEq)]
pub(super) struct ResultLabel {
    /// Lower ranks are more urgent.
    rank: u8,
    in_sentence: &'static str,
    pub(super) in_table: &'static str,
}

pub(super) fn label(entry: &WorkspacePreview) -> ResultLabel {
    let label = |rank, in_sentence, in_table| ResultLabel {
        rank,
        in_sentence,
        in_table,
    };
    match entry.phase {
        PreviewPhase::Denied => label(0, "denied", "**Denied**"),
        PreviewPhase::Failed => label(1, "failed", "**Failed**"),
        PreviewPhase::Planned => match CheckState::of(entry) {
            CheckState::Inconclusive => label(2, "with an inconclusive check", "**Check inconclusive**"),
            CheckState::Pending => label(3, "being checked", "Being checked"),
            CheckState::Decided if entry.is_provisional() => label(6, "provisional", "Provisional"),
            CheckState::Decided => label(5, "with changes", "Planned"),
        },
        PreviewPhase::Removed => label(4, "removed", "**Removed**"),
        PreviewPhase::NotPreviewed => label(7, "not previewed", "**Not previewed**"),
        PreviewPhase::Waiting if Caveat::NotPlanned.applies_to(entry) => {
            label(8, "not planned", "Not planned")
        }
        PreviewPhase::Waiting => label(9, "waiting", "Waiting"),
        PreviewPhase::Pending => label(10, "pending", "Pending"),
        PreviewPhase::Skipped => label(11, "skipped", "Skipped"),
        PreviewPhase::NoChanges => label(12, "without changes", "No changes"),
        PreviewPhase::Unaffected => label(13, "unaffected", "Unaffected"),
    }
}

/// The number of resource instances that the plan destroys or replaces.
pub(super) fn destroys(entry: &WorkspacePreview) -> usize {
    let by_removal = entry.submission.as_ref().and_then(|found| found.destroys);
    let planned = entry
        .plan
        .as_ref()
        .map_or(by_removal.unwrap_or(0), |plan| plan.destroys);
    usize::try_from(planned)
        .unwrap_or(0)
        .max(entry.destructions.len())
}

/// Counts the entries that [`affected`] returned, such as "1 Workspace failed, 2 with changes". The result has no names
/// or other text that a user controls.
pub(super) fn headline(entries: &[&WorkspacePreview]) -> String {
    describe(entries, |_| String::new())
}

/// Counts the entries with each result, and their destructions. `detail` adds text after each count.
fn describe(entries: &[&WorkspacePreview], detail: impl Fn(&[&WorkspacePreview]) -> String) -> String {
    let mut parts = Vec::new();
    for group in entries.chunk_by(|first, second| label(first) == label(second)) {
        // Only the first count has the noun.
        let subject = if parts.is_empty() {
            count(group.len(), "Workspace")
        } else {
            group.len().to_string()
        };
        parts.push(format!(
            "{subject} {}{}",
            label(group[0]).in_sentence,
            detail(group)
        ));
    }

    let destructions = entries.iter().map(|entry| destroys(entry));
    match destructions.fold(0, usize::saturating_add) {
        0 => parts.join(", "),
        total => format!("{}; {} to destroy", parts.join(", "), count(total, "resource")),
    }
}
