//! Renders the *forecast* in a pull request's comment: what each Workspace would do after the merge.
//!
//! An obstacle's message can quote errors, users and their comments. A pull request can be public, so the forecast
//! shows only the obstacle's reason.

use crate::forecast::Forecast;
use ashlar_api::{
    ChangeSet, Obstacle, ObstacleEffect, PreviewPhase, Reason, WorkspacePreview, approval_progress,
};

use super::markdown::{self, code, count};

const MAX_CHANGES: usize = 10;

/// The notes on a forecast: the changes that are held or already pending on the target branch, and whether a review on
/// the Git host can approve the plan.
pub(super) fn notes(forecast: &Forecast) -> impl Iterator<Item = String> {
    let held = "These changes are **held**, and need approval under every policy";
    let pending = "These changes are already pending on the target branch";
    let notes = [
        list(held, &forecast.held),
        list(pending, &forecast.pending),
        forecast.accepts_reviews.then(|| Forecast::REVIEWS.to_owned()),
    ];
    notes.into_iter().flatten()
}

fn list(label: &str, changes: &ChangeSet) -> Option<String> {
    if changes.is_empty() {
        return None;
    }

    let lines = changes
        .iter()
        .flat_map(|(action, addresses)| addresses.iter().map(move |address| format!("{action} {address}")));
    let list = markdown::list(&Vec::from_iter(lines), MAX_CHANGES, |line| code(line));
    Some(format!("{label}: {list}."))
}

/// The table cell for one Workspace. It is empty if the entry has neither a plan nor an obstacle.
pub(super) fn effect(entry: &WorkspacePreview) -> String {
    let obstacles = &entry.obstacles;
    let first_reason = |effect| {
        let obstacle = obstacles.iter().find(|obstacle| obstacle.effect == effect)?;
        Some(code(&obstacle.reason))
    };

    if let Some(reason) = first_reason(ObstacleEffect::Deny) {
        return format!("Not applied ({reason})");
    }
    // A provisional plan uses outputs of a dependency that are not known yet.
    if entry.is_provisional() {
        return "Planned again after its dependencies".to_owned();
    }
    let is_unreadable = |obstacle: &Obstacle| obstacle.reason == Reason::Unreadable.as_str();
    if obstacles.iter().any(is_unreadable) {
        return "Unknown".to_owned();
    }

    let approval = match approval_progress(obstacles) {
        Some(progress) => Some(format!(
            "Needs {} ({} of {})",
            count(progress.required, "approval"),
            progress.present,
            progress.required
        )),
        None => {
            first_reason(ObstacleEffect::NeedsApproval).map(|reason| format!("Needs approval ({reason})"))
        }
    };
    match (approval, first_reason(ObstacleEffect::Delay)) {
        (Some(approval), Some(reason)) => format!("{approval}, and is delayed ({reason})"),
        (Some(approval), None) => approval,
        (None, Some(reason)) => format!("Delayed ({reason})"),
        (None, None) if entry.phase == PreviewPhase::Planned => "Expected to apply automatically".to_owned(),
        (None, None) => String::new(),
    }
}

/// Whether the comment should suggest approving the entry's plan.
///
/// An obstacle that needs approvals normally suggests a command to approve. It suggests none if something else must
/// happen first, and then the comment does not suggest approving either.
pub(super) fn is_approvable(entry: &WorkspacePreview) -> bool {
    let suggests_approval =
        |obstacle: &Obstacle| obstacle.approvals.is_some() && !obstacle.commands.is_empty();
    entry.submission.is_none() && !entry.is_provisional() && entry.obstacles.iter().any(suggests_approval)
}
