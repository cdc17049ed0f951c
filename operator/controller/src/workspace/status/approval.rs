//! Derives `status.approval`.

use ashlar_api::{ApprovalState, ApprovalStatus, Reason, RunApproval, Standing, WorkspaceStatus};

use crate::{
    model::request::{Cause, RunKind},
    workspace::{
        decision::{Decision, Idle, Wait},
        observation::Observation,
    },
};

/// The size limit of each list.
const MAX_ENTRIES: usize = 20;

/// The new approval status, or `None` if the decision does not affect it.
pub(super) fn after(
    status: &WorkspaceStatus,
    observed: &Observation,
    decision: &Decision,
) -> Option<ApprovalStatus> {
    let standing = status.plan.as_ref().map(|plan| plan.standing);
    let tally = &observed.verdict.tally;
    let at_gate = |state: ApprovalState| ApprovalStatus {
        approvers: first(&tally.approvers),
        rejected_by: first(&tally.rejected_by),
        ignored: first(&tally.ignored),
        ..state.into()
    };
    let passed = passed(observed.approval_method().is_reviewed());
    Some(match (decision, decision.subject()) {
        (Decision::Wait(Wait::Approval { refused, .. }), _) => ApprovalStatus {
            refused: refused.clone(),
            ..at_gate(
                refused
                    .as_ref()
                    .map_or(ApprovalState::Pending, |_| ApprovalState::Refused),
            )
        },
        (Decision::Wait(Wait::Obstacle(obstacle)), _) => at_gate(match obstacle.reason {
            Reason::ApprovalRejected => ApprovalState::Rejected,
            Reason::PolicyDenied | Reason::PolicyInconclusive => ApprovalState::Denied,
            Reason::AwaitingWindow | Reason::Frozen => passed,
            _ => ApprovalState::Pending,
        }),
        (Decision::Idle(Idle::Drifted), _) => {
            at_gate(match observed.verdict.veto.as_ref().map(|veto| veto.reason) {
                Some(Reason::ApprovalRejected) => ApprovalState::Rejected,
                Some(Reason::PolicyDenied | Reason::PolicyInconclusive) => ApprovalState::Denied,
                _ => ApprovalState::Pending,
            })
        }
        (Decision::Apply { .. } | Decision::Wait(Wait::Replica(_)), _) => at_gate(passed),
        (Decision::Idle(Idle::Gone | Idle::Suspended { .. } | Idle::Draining), _) => return None,
        // The status continues to show how the applied plan passed the gate.
        (Decision::Idle(_) | Decision::Wait(Wait::Uncertain(_)), _)
            if standing == Some(Standing::Applied) =>
        {
            return None;
        }
        (Decision::Idle(_) | Decision::Wait(Wait::Uncertain(_)), _) => ApprovalState::NotRequired.into(),
        (Decision::Cancel(_), _)
        | (_, Some(RunKind::Plan(_, Cause::Interval | Cause::Deferred | Cause::PolicyChanged))) => {
            return None;
        }
        (_, Some(RunKind::Plan(..))) if standing == Some(Standing::Pending) => {
            ApprovalState::Superseded.into()
        }
        _ => return None,
    })
}

/// The approval status once an apply has been confirmed.
pub(super) fn of_apply(approval: &RunApproval) -> ApprovalStatus {
    ApprovalStatus {
        approvers: first(&approval.approvers),
        ..passed(approval.method.is_reviewed()).into()
    }
}

fn passed(is_reviewed: bool) -> ApprovalState {
    if is_reviewed {
        ApprovalState::Approved
    } else {
        ApprovalState::NotRequired
    }
}

fn first<T: Clone>(entries: &[T]) -> Vec<T> {
    entries.iter().take(MAX_ENTRIES).cloned().collect()
}
