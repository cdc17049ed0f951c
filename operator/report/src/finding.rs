//! What a current entry proves about a change. Pure.
//!
//! An *entry* is the preview of one proposed change for one Workspace, in the change's status. It is *current* if the
//! preview's inputs have not changed. The findings determine the result of a pull request's commit status.

use ashlar_api::{PreviewPhase, WorkspacePreview};

use crate::{basis::Caveat, check_state::CheckState};

/// Ordered by precedence: the finding for a change is the greatest of those for its Workspaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PreviewFinding {
    /// The Workspace is unaffected or removed, or was planned and its plan is not denied. A user has accepted any edits
    /// that cannot be previewed.
    Proven,
    Unknown,
    Failed,
}

impl PreviewFinding {
    pub fn of(entry: &WorkspacePreview) -> Self {
        match entry.phase {
            PreviewPhase::Denied | PreviewPhase::Failed => Self::Failed,
            PreviewPhase::Pending | PreviewPhase::Waiting | PreviewPhase::Skipped => Self::Unknown,
            _ if CheckState::of(entry) != CheckState::Decided => Self::Unknown,
            _ if Caveat::Conflict.applies_to(entry) => Self::Unknown,
            _ if awaits_acceptance(entry) => Self::Unknown,
            PreviewPhase::Unaffected
            | PreviewPhase::NoChanges
            | PreviewPhase::Planned
            | PreviewPhase::NotPreviewed
            | PreviewPhase::Removed => Self::Proven,
        }
    }
}

/// Whether a submitted manifest has edits that cannot be previewed, and no user has accepted that.
pub fn awaits_acceptance(entry: &WorkspacePreview) -> bool {
    let accepted_by = entry
        .unpreviewed_edits
        .as_ref()
        .and_then(|edits| edits.accepted_by.as_ref());
    !entry.not_previewed().is_empty() && accepted_by.is_none()
}
