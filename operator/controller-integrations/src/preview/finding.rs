//! What a current entry proves about a change. Pure.
//!
//! An *entry* is the preview of one proposed change for one Workspace, in the change's status. It is *current* if the
//! preview's inputs have not changed. The findings determine the result of a pull request's commit status.

use ashlar_api::{PreviewPhase, WorkspacePreview};

use super::{basis::Caveat, check_state::CheckState};

/// Ordered by precedence: the finding for a change is the greatest of those for its Workspaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PreviewFinding {
    /// The Workspace is unaffected, or was planned and its plan is not denied.
    Proven,
    Unknown,
    Failed,
}

impl PreviewFinding {
    pub(crate) fn of(entry: &WorkspacePreview) -> Self {
        match entry.phase {
            PreviewPhase::Denied | PreviewPhase::Failed => Self::Failed,
            PreviewPhase::Pending | PreviewPhase::Waiting | PreviewPhase::Skipped => Self::Unknown,
            _ if CheckState::of(entry) != CheckState::Decided => Self::Unknown,
            _ if Caveat::Conflict.applies_to(entry) => Self::Unknown,
            PreviewPhase::Unaffected | PreviewPhase::NoChanges | PreviewPhase::Planned => Self::Proven,
        }
    }
}
