//! Derives the status of the first Operation in the queue from the decision about its Workspace. Pure.

use ashlar_api::{
    OperationPhase::{AwaitingApproval, Failed, Pending, Running},
    PlanKind, Reason, RuleEffect,
};

use super::queue::Step;
use crate::{
    model::request::RunKind,
    workspace::{
        decision::{Decision, Wait},
        observe::Observed,
    },
};

/// Returns `None` if the decision does not affect the Operation.
pub(super) fn of_current(observed: &Observed, decision: &Decision) -> Option<Step> {
    let wait = match (decision, decision.subject()) {
        (Decision::Wait(wait), _) => wait,
        (_, Some(RunKind::Apply(PlanKind::Operation))) => {
            return Some((Running, "Updating the state.".to_owned()));
        }
        (_, Some(RunKind::Fetch(PlanKind::Operation) | RunKind::Plan(PlanKind::Operation, _))) => {
            return Some((Running, "Creating a plan.".to_owned()));
        }
        (_, Some(RunKind::StoreHolds | RunKind::Replicate) | None) => return None,
        (_, Some(_)) => return Some((Pending, "Waiting for the run in progress.".to_owned())),
    };
    Some(match wait {
        Wait::Approval { .. } => (
            AwaitingApproval,
            format!(
                "The plan needs approval. Run: kubectl ashlar approve -n {} {}",
                observed.reference.namespace, observed.reference.name
            ),
        ),
        // Otherwise the Operation would block its Workspace indefinitely.
        Wait::Obstacle(obstacle)
            if obstacle.reason == Reason::PolicyDenied
                || (obstacle.reason == Reason::PolicyInconclusive && has_denial(observed)) =>
        {
            (Failed, obstacle.message.clone())
        }
        Wait::Obstacle(obstacle) if obstacle.reason == Reason::ApprovalRejected => {
            let users = observed
                .observation
                .verdict
                .tally
                .rejected_by
                .iter()
                .map(|user| &*user.username);
            (
                Failed,
                format!("The plan was rejected by {}.", Vec::from_iter(users).join(", ")),
            )
        }
        Wait::Obstacle(obstacle) => (Pending, obstacle.message.clone()),
        Wait::Inputs(error) => (Pending, error.to_string()),
        Wait::Unreadable(message) => (Pending, message.clone()),
        Wait::Conflict(conflict) => (Pending, conflict.message.clone()),
        Wait::Lock(wait) => (Pending, wait.lock.message.clone()),
        Wait::Backoff { .. } => (Pending, observed.status.last_failure.as_ref()?.message.clone()),
        Wait::Protected
        | Wait::Uncertain(_)
        | Wait::Dependency(_)
        | Wait::Dependents(_)
        | Wait::Successor
        | Wait::Replica(_)
        | Wait::Outputs(_) => (Pending, "See the Ready condition of the Workspace.".to_owned()),
    })
}

/// Distinguishes an inconclusive `Deny` rule from an invalid policy, which an administrator can correct.
fn has_denial(observed: &Observed) -> bool {
    let rules = observed.status.plan.iter().flat_map(|plan| &plan.rules);
    rules
        .flat_map(|rules| &rules.results)
        .any(|result| result.effect == RuleEffect::Deny)
}
