//! Derives the state of a preview from the results of its checks. Pure.
//!
//! A *check* is a container that examines the plan for a policy rule. An *entry* is the preview of one Workspace.

use ashlar_api::{CheckResult, PreviewPhase, WorkspacePreview};
use ashlar_status::Ruling;

/// Whether a check has yet to decide if the plan is acceptable.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum CheckState {
    /// No check is awaited. This includes a preview that is denied, has no plan, or has no checks.
    Decided,
    /// A check is queued or in its first attempt.
    Pending,
    /// The check of a `Deny` rule ended without a result, and is being retried.
    Inconclusive,
}

impl CheckState {
    pub fn of(entry: &WorkspacePreview) -> Self {
        if entry.phase != PreviewPhase::Planned {
            return Self::Decided;
        }

        match Ruling::strictest(&[], &entry.checks) {
            Ruling::Inconclusive => Self::Inconclusive,
            Ruling::Pending => Self::Pending,
            Ruling::Allowed | Ruling::NeedsApproval | Ruling::Denied => Self::Decided,
        }
    }
}

/// Whether the plan or the first attempt of a check has yet to end.
pub fn is_in_progress(entry: &WorkspacePreview) -> bool {
    entry.phase == PreviewPhase::Pending || CheckState::of(entry) == CheckState::Pending
}

/// Records the checks of an entry that has a plan, and derives its phase from them and from its other rules.
pub fn record_checks(entry: &mut WorkspacePreview, checks: Vec<CheckResult>) {
    entry.checks = checks;
    entry.phase = match Ruling::strictest(&entry.rules, &entry.checks) {
        Ruling::Denied => PreviewPhase::Denied,
        Ruling::Allowed | Ruling::NeedsApproval | Ruling::Pending | Ruling::Inconclusive => {
            PreviewPhase::Planned
        }
    };
}
