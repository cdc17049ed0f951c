//! The parts of a comment that say what the merge would do. A comment can be public, so they use no obstacle's message, which
//! can quote errors, users and their comments.

use ashlar_api::{ChangeSet, Obstacle, ObstacleEffect, PreviewPhase, Reason, WorkspacePreview};
use ashlar_controller_model::{change_set, pull_request::progress};

use super::markdown::{code, count};

const MAX_CHANGES: usize = 10;

/// The changes of a preview that do not come from its pull request alone.
#[derive(Default)]
pub(crate) struct Overlap {
    pub(crate) held: ChangeSet,
    pub(crate) pending: ChangeSet,
}

impl Overlap {
    pub(super) fn notes(&self) -> impl Iterator<Item = String> {
        let kinds = [
            (
                "These changes are **held**, and an approval of this plan releases them",
                &self.held,
            ),
            (
                "These changes are already pending on the target branch",
                &self.pending,
            ),
        ];
        kinds
            .into_iter()
            .filter(|(_, changes)| !changes.is_empty())
            .map(|(label, changes)| {
                let pairs = Vec::from_iter(change_set::pairs(changes));
                let named = pairs
                    .iter()
                    .take(MAX_CHANGES)
                    .map(|(action, address)| code(&format!("{action} {address}")));
                let mut list = Vec::from_iter(named).join(", ");
                if pairs.len() > MAX_CHANGES {
                    list += &format!(" and {} more", pairs.len() - MAX_CHANGES);
                }
                format!("{label}: {list}.")
            })
    }
}

/// The table cell for one Workspace. It is empty if there is no plan and nothing is known to be in the way.
pub(super) fn effect(entry: &WorkspacePreview) -> String {
    let obstacles = &entry.obstacles;
    let first = |effect| {
        let obstacle = obstacles.iter().find(|obstacle| obstacle.effect == effect)?;
        Some(code(&obstacle.reason))
    };
    if let Some(reason) = first(ObstacleEffect::Deny) {
        return format!("Never applied ({reason})");
    }
    if obstacles
        .iter()
        .any(|obstacle| obstacle.reason == Reason::Unreadable.as_str())
    {
        return "Unknown".to_owned();
    }
    let approval = match progress(obstacles) {
        Some(progress) => Some(format!(
            "Needs {} ({} of {})",
            count(progress.required, "approval"),
            progress.present,
            progress.required
        )),
        None => first(ObstacleEffect::NeedsApproval).map(|reason| format!("Needs approval ({reason})")),
    };
    match (approval, first(ObstacleEffect::Delay)) {
        (Some(approval), Some(reason)) => format!("{approval}, and is delayed ({reason})"),
        (Some(approval), None) => approval,
        (None, Some(reason)) => format!("Delayed ({reason})"),
        (None, None) if entry.phase == PreviewPhase::Planned => "Applies automatically".to_owned(),
        (None, None) => String::new(),
    }
}

/// Whether approving is the remedy. The rules give no command if something else must happen first.
pub(super) fn is_approvable(entry: &WorkspacePreview) -> bool {
    let asks = |obstacle: &Obstacle| obstacle.approvals.is_some() && !obstacle.commands.is_empty();
    entry.obstacles.iter().any(asks)
}
