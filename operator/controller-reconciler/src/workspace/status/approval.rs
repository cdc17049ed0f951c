//! Derives `status.approval`, which shows whether the latest plan needs approval, and who has approved or rejected it.
//!
//! `describe` calls `after` with each decision. Many decisions say nothing about the plan, such as a fetch or a drift
//! check, and the field then keeps its value. A plan is *at the gate* if its apply is the next step, whether or not an
//! obstacle stops that apply.

use ashlar_api::{ApprovalState, ApprovalStatus, Reason, RunApproval, Standing, WorkspaceStatus};
use ashlar_controller_model::run::request::{Cause, RunKind};

use crate::workspace::{
    decision::{Decision, Idle},
    observation::Observation,
    obstacles::{
        Assessment,
        obstacle::{Obstacle, Stops},
    },
};

/// The size limit of each list.
const MAX_ENTRIES: usize = 20;

/// The new approval status, or `None` if the decision does not affect it.
pub(super) fn after(
    status: &WorkspaceStatus,
    observed: &Observation,
    assessment: &Assessment,
    decision: &Decision,
) -> Option<ApprovalStatus> {
    let standing = status.plan.as_ref().map(|plan| plan.standing);
    // `Change` (such as a dependency), `Locking` and `Task` (such as the backoff after a Job that did not start) stop both
    // applies and plans. If the latest plan is still valid and can be applied, such an obstacle delays its apply.
    // Otherwise the obstacle delays the next plan.
    let is_at_gate = |stops| match stops {
        Stops::Change | Stops::Locking { .. } | Stops::Task => {
            observed.current_plan().is_some() && !observed.is_read_only()
        }
        stops => matches!(stops, Stops::Gate | Stops::Apply),
    };

    match (decision, decision.subject()) {
        // After a GitOps tool has deleted the Workspace, the destroy waits in case another Workspace takes over the
        // state. The destroy plan is not at the gate during that wait.
        _ if decision.waits_for(Reason::Progressing) => None,
        (Decision::Wait(obstacle), _) if is_at_gate(obstacle.stops) => {
            // `refused` is a digest in `spec.approval.approvedPlan` that names another plan. It is reported only while
            // this plan waits for an approval.
            let refused = if obstacle.awaits_approval() {
                assessment.approvals.refused.clone()
            } else {
                None
            };
            Some(at_gate(assessment, refused))
        }
        (Decision::Apply { .. } | Decision::Idle(Idle::Drifted), _) => Some(at_gate(assessment, None)),
        (Decision::Idle(Idle::Gone | Idle::Suspended { .. } | Idle::Draining), _) => None,
        // The status continues to show how the applied plan passed the gate.
        (Decision::Idle(_), _) if standing == Some(Standing::Applied) => None,
        (Decision::Idle(_), _) => Some(ApprovalState::NotRequired.into()),
        _ if decision.waits_for(Reason::UncertainChanges) && standing != Some(Standing::Applied) => {
            Some(ApprovalState::NotRequired.into())
        }
        // A cancellation, or a plan run with one of these causes, does not mark the pending plan as superseded. Any
        // other plan run does.
        (Decision::Cancel(_), _)
        | (_, Some(RunKind::Plan(_, Cause::Interval | Cause::Deferred | Cause::PolicyChanged))) => None,
        (_, Some(RunKind::Plan(..))) if standing == Some(Standing::Pending) => {
            Some(ApprovalState::Superseded.into())
        }
        _ => None,
    }
}

/// The approval status of the plan at the gate. `refused` is the digest of an approval that was ignored.
fn at_gate(assessment: &Assessment, refused: Option<String>) -> ApprovalStatus {
    let approvals = &assessment.approvals;
    let first_obstacle = assessment.at_gate();
    let can_be_approved = first_obstacle.is_some_and(Obstacle::awaits_approval);
    let state = match first_obstacle.map(|obstacle| obstacle.reason) {
        None => passed(approvals.method.is_reviewed()),
        Some(Reason::ApprovalRejected) => ApprovalState::Rejected,
        Some(Reason::PolicyDenied | Reason::PolicyInconclusive) => ApprovalState::Denied,
        Some(Reason::CheckInconclusive) if !can_be_approved => ApprovalState::Denied,
        Some(Reason::UncertainChanges) => ApprovalState::NotRequired,
        Some(_) if refused.is_some() => ApprovalState::Refused,
        Some(_) => ApprovalState::Pending,
    };

    ApprovalStatus {
        approvers: truncated(&approvals.tally.approvers),
        rejected_by: truncated(&approvals.tally.rejected_by),
        ignored: truncated(&approvals.tally.ignored),
        refused,
        ..state.into()
    }
}

/// The approval status once an apply has been confirmed.
pub(super) fn of_apply(approval: &RunApproval) -> ApprovalStatus {
    ApprovalStatus {
        approvers: truncated(&approval.approvers),
        ..passed(approval.method.is_reviewed()).into()
    }
}

/// The state of a plan that has passed the gate. `is_reviewed` is true if a user approved this particular plan.
fn passed(is_reviewed: bool) -> ApprovalState {
    if is_reviewed {
        ApprovalState::Approved
    } else {
        ApprovalState::NotRequired
    }
}

fn truncated<T: Clone>(entries: &[T]) -> Vec<T> {
    entries.iter().take(MAX_ENTRIES).cloned().collect()
}
