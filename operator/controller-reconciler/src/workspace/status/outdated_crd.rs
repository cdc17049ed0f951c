//! Detects an installed Workspace CRD that is older than the operator, and reports it as a failure.
//!
//! The API server silently drops the status fields that its CRD lacks. Without `status.plan.rules`, for example, every
//! new plan would look outdated, and planning would repeat in a tight loop. So `status::write` compares the stored
//! status with the one that it sent, and records a failure with the longest backoff if fields are missing.
//!
//! The condition `OutdatedCRD` marks that failure. A new status field would be no use as the mark, because an older CRD
//! would drop that field too.

use ashlar_api::{FailureStatus, Reason, Workspace, WorkspaceStatus};
use ashlar_controller_model::reporting::time::status_time_after;
use ashlar_status::released_text;
use jiff::Timestamp;

use super::conditions::{Conditions, OUTDATED_CRD, Status};
use crate::workspace::{observe::comparison, schedule::MAX_BACKOFF};

pub(crate) const MESSAGE: &str = "The Workspace CRD lacks status.plan.rules, status.checks, status.holds, status.internal, status.requesters or status.lastHandledProviderUpgrade. \
    Upgrade the CRDs to the operator's version.";

/// Whether the API server dropped fields of the `written` status.
pub(super) fn was_pruned(written: &WorkspaceStatus, stored: &WorkspaceStatus) -> bool {
    let rules = |status: &WorkspaceStatus| status.plan.as_ref()?.rules.clone();
    rules(written) != rules(stored)
        || written.checks.len() != stored.checks.len()
        || written.holds_version != stored.holds_version
        || written.requesters != stored.requesters
        || comparison::is_awaited(written) != comparison::is_awaited(stored)
        || written.last_handled_provider_upgrade != stored.last_handled_provider_upgrade
}

/// Discards the plan, and records a failure for its inputs.
pub(super) fn report(status: &mut WorkspaceStatus, now: Timestamp) {
    let plan = status.plan.take();
    status.last_failure = Some(FailureStatus {
        reason: Reason::PlanFailed.as_str().to_owned(),
        message: MESSAGE.to_owned(),
        inputs: plan.map(|plan| plan.basis.inputs).unwrap_or_default(),
    });
    status.next_run_at = Some(status_time_after(now, MAX_BACKOFF));

    let mut conditions = Conditions::new(&status.conditions, status.observed_generation, now);
    conditions.set(OUTDATED_CRD, Status::True, Reason::PlanFailed, MESSAGE);
    status.conditions = conditions.finish();
}

/// Removes the condition `OutdatedCRD` from `draft`, the status to be written, if its failure has ended or has been
/// replaced by another.
pub(crate) fn end_with_failure(draft: &mut WorkspaceStatus, workspace: &Workspace) {
    let stored = workspace
        .status
        .as_ref()
        .and_then(|stored| stored.last_failure.as_ref());
    if draft.last_failure.is_none() || draft.last_failure.as_ref() != stored {
        draft
            .conditions
            .retain(|condition| condition.type_ != OUTDATED_CRD);
    }
}

/// Whether the last failure is that of an outdated CRD.
pub(crate) fn is_crd_outdated(status: &WorkspaceStatus) -> bool {
    let Some(failure) = &status.last_failure else {
        return false;
    };

    let is_marked = status
        .conditions
        .iter()
        .any(|condition| condition.type_ == OUTDATED_CRD);
    is_marked || released_text::outdated_crd::matches(&failure.message)
}

/// Whether the outdated CRD drops `status.holds`. A *hold* lists changes that need approval in any later plan, for
/// example after a rejection. Without the holds, those changes could be applied automatically.
pub(crate) fn drops_holds(status: &WorkspaceStatus, workspace: &Workspace) -> bool {
    let stored_version = workspace.status.as_ref().map_or(0, |stored| stored.holds_version);
    is_crd_outdated(status) && status.holds_version > 0 && stored_version == 0
}
