//! The part of a comment that reports what the Workspaces did after the merge.

use ashlar_api::{MergePhase, PreviewPhase, WorkspacePreview};

use super::{
    budget::Section,
    markdown::{prose, short_hash},
    table::{self, TableRow},
};

/// The heading of the comment, which reports the most urgent outcome.
pub(super) fn title(entries: &[&WorkspacePreview], merge_commit: Option<&str>) -> String {
    let phases: Vec<_> = entries.iter().filter_map(|entry| phase(entry)).collect();
    let headline = match phases.iter().copied().min_by_key(|phase| urgency(*phase)) {
        None => "merged without a plan to apply",
        Some(MergePhase::Failed) => "failed after the merge",
        Some(MergePhase::Blocked) => "merged, but the apply is blocked",
        Some(MergePhase::AwaitingApproval) => "merged, and the apply needs approval",
        Some(MergePhase::InProgress) => "merged, and the outcome is pending",
        Some(MergePhase::NotTracked) => "merged, with manifests for your GitOps tool to apply",
        Some(MergePhase::NotApplied) if phases.contains(&MergePhase::Applied) => "merged and partly applied",
        Some(MergePhase::NotApplied) => "merged, but not applied",
        Some(MergePhase::Applied) => "merged and applied",
        Some(MergePhase::UpToDate) => "merged, with nothing to apply",
    };

    match merge_commit {
        Some(commit) => format!(
            "### Ashlar: {headline}\n\nMerged as commit {}.\n",
            short_hash(commit)
        ),
        None => format!("### Ashlar: {headline}\n"),
    }
}

/// Returns the table of outcomes, most urgent first. If that table combines equal rows, the second section is a
/// collapsed table with every row.
pub(super) fn outcomes(entries: &[&WorkspacePreview]) -> [Section; 2] {
    let mut followed: Vec<_> = entries
        .iter()
        .filter_map(|entry| Some((phase(entry)?, entry)))
        .collect();
    followed.sort_by_key(|(phase, _)| urgency(*phase));

    let rows = followed.into_iter().map(|(phase, entry)| {
        let (label, details) = match &entry.outcome {
            Some(outcome) => (label(phase), prose(&outcome.message)),
            None => (
                "Waiting",
                "The Workspace has not fetched the merge yet.".to_owned(),
            ),
        };
        TableRow {
            workspace: &entry.name,
            cells: vec![label.to_owned(), details],
        }
    });
    table::sections(
        "",
        "| Workspace | Outcome | Details |\n|---|---|---|\n",
        &rows.collect::<Vec<_>>(),
        None,
    )
}

/// The phase to show for an entry, or `None` if the Workspace is not expected to plan anything.
///
/// An entry has no outcome until its Workspace has fetched the merge. Until then it counts as in progress, unless its
/// preview had no changes.
fn phase(entry: &WorkspacePreview) -> Option<MergePhase> {
    match &entry.outcome {
        Some(outcome) => Some(outcome.phase),
        None => (entry.phase != PreviewPhase::NoChanges).then_some(MergePhase::InProgress),
    }
}

/// Lower numbers are more urgent.
fn urgency(phase: MergePhase) -> u8 {
    match phase {
        MergePhase::Failed => 0,
        MergePhase::Blocked => 1,
        MergePhase::AwaitingApproval => 2,
        MergePhase::InProgress => 3,
        MergePhase::NotTracked => 4,
        MergePhase::NotApplied => 5,
        MergePhase::Applied => 6,
        MergePhase::UpToDate => 7,
    }
}

fn label(phase: MergePhase) -> &'static str {
    match phase {
        MergePhase::Failed => "**Failed**",
        MergePhase::Blocked => "**Blocked**",
        MergePhase::AwaitingApproval => "**Needs approval**",
        MergePhase::InProgress => "In progress",
        MergePhase::NotApplied => "Not applied",
        MergePhase::NotTracked => "Not tracked",
        MergePhase::Applied => "Applied",
        MergePhase::UpToDate => "Up to date",
    }
}
