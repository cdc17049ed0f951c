//! Derives the status of the first Operation in the queue from the decision about its Workspace. Pure.

use ashlar_api::{
    OperationPhase::{AwaitingApproval, Failed, Pending, Running},
    PlanKind, Reason, RuleEffect,
};
use ashlar_controller_model::request::RunKind;

use super::queue::Step;
use crate::workspace::{decision::Decision, observe::Observed, obstacles::assess};

/// Returns `None` if the decision does not affect the Operation.
pub(super) fn of_current(observed: &Observed, decision: &Decision) -> Option<Step> {
    let obstacle = match (decision, decision.subject()) {
        (Decision::Wait(obstacle), _) => obstacle,
        (_, Some(RunKind::Apply(PlanKind::Operation))) => {
            return Some((Running, "Updating the state.".to_owned()));
        }
        (_, Some(RunKind::Fetch(PlanKind::Operation) | RunKind::Plan(PlanKind::Operation, _))) => {
            return Some((Running, "Creating a plan.".to_owned()));
        }
        (_, Some(RunKind::StoreHolds | RunKind::Replicate) | None) => return None,
        (_, Some(_)) => return Some((Pending, "Waiting for the run in progress.".to_owned())),
    };
    Some(match obstacle.reason {
        _ if obstacle.awaits_approval() => (
            AwaitingApproval,
            format!(
                "The plan needs approval. Run: {}",
                observed.observation.command("approve", &[])
            ),
        ),
        // Otherwise the Operation would block its Workspace indefinitely.
        Reason::PolicyDenied => (Failed, obstacle.text()),
        Reason::PolicyInconclusive if has_denial(observed) => (Failed, obstacle.text()),
        Reason::ApprovalRejected => {
            let users = assess(&observed.observation).approvals.tally.rejected_by;
            let users = Vec::from_iter(users.into_iter().map(|user| user.username));
            (Failed, format!("The plan was rejected by {}.", users.join(", ")))
        }
        _ => (Pending, obstacle.text()),
    })
}

/// Distinguishes an inconclusive `Deny` rule from an invalid policy, which an administrator can correct.
fn has_denial(observed: &Observed) -> bool {
    let rules = observed.status.plan.iter().flat_map(|plan| &plan.rules);
    rules
        .flat_map(|rules| &rules.results)
        .any(|result| result.effect == RuleEffect::Deny)
}
