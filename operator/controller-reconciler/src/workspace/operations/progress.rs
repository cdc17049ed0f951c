//! Derives the status of the first Operation in the queue from the decision about its Workspace. Pure.

use ashlar_api::{
    OperationPhase::{AwaitingApproval, Failed, Pending, Running},
    PlanKind, Reason, RuleEffect, shell_word, truncate_to,
};
use ashlar_controller_model::{reporting::message::MAX_MESSAGE_BYTES, run::request::RunKind};

use super::queue::Transition;
use crate::workspace::{
    decision::Decision,
    observation::Observation,
    observe::Observed,
    obstacles::{assess, obstacle::Obstacle},
};

/// Returns `None` if the decision does not affect the Operation.
pub(super) fn of_current(observed: &Observed, decision: &Decision) -> Option<Transition> {
    if let Decision::Wait(obstacle) = decision {
        return Some(of_wait(observed, obstacle));
    }

    match decision.subject()? {
        RunKind::Apply(PlanKind::Operation) => Some(Transition::new(Running, "Updating the state.")),
        RunKind::Fetch(PlanKind::Operation) | RunKind::Plan(PlanKind::Operation, _) => {
            Some(Transition::new(Running, "Creating a plan."))
        }
        RunKind::StoreHolds | RunKind::Replicate => None,
        _ => Some(Transition::new(Pending, "Waiting for the run in progress.")),
    }
}

fn of_wait(observed: &Observed, obstacle: &Obstacle) -> Transition {
    let observation = &observed.observation;
    if obstacle.awaits_approval() {
        let command = observation.command("approve", &[]);
        return Transition::new(
            AwaitingApproval,
            format!("The plan needs approval. Run: {command}"),
        );
    }

    // A denial or a rejection fails the Operation, which would otherwise block its Workspace indefinitely.
    match obstacle.reason {
        Reason::PolicyDenied => Transition::new(Failed, with_output_command(obstacle.text(), observation)),
        Reason::PolicyInconclusive if has_denial(observed) => Transition::new(Failed, obstacle.text()),
        Reason::ApprovalRejected => {
            let users = assess(observation).approvals.tally.rejected_by;
            let names: Vec<_> = users.into_iter().map(|user| user.username).collect();
            Transition::new(Failed, format!("The plan was rejected by {}.", names.join(", ")))
        }
        _ => Transition::new(Pending, obstacle.text()),
    }
}

/// Appends a command that prints the output of the first check that denies the plan. The command uses `kubectl get`,
/// because `kubectl ashlar plan` does not show the plan of a failed Operation.
fn with_output_command(message: String, observed: &Observation) -> String {
    let mut denials = observed.findings.checks.iter().filter(|check| check.denies());
    let Some(output) = denials.find_map(|check| check.result.output.as_ref()) else {
        return message;
    };

    let advice = format!(
        " Run: kubectl get plans.ashlar.dev {} -n {} -o jsonpath='{{.spec.text}}'",
        shell_word(&output.name),
        observed.key.namespace
    );
    truncate_to(&message, MAX_MESSAGE_BYTES.saturating_sub(advice.len())) + &advice
}

/// Whether the plan has a result for a `Deny` rule. This distinguishes the two causes of `PolicyInconclusive`. An
/// inconclusive `Deny` rule fails the Operation. An invalid policy does not, because an administrator can correct it.
fn has_denial(observed: &Observed) -> bool {
    let rules = observed.status.plan.iter().flat_map(|plan| &plan.rules);
    rules
        .flat_map(|rules| &rules.results)
        .any(|result| result.effect == RuleEffect::Deny)
}

#[cfg(test)]
mod tests {
    use ashlar_api::CheckPhase;

    use super::*;
    use crate::workspace::{
        decide::tests::pending,
        obstacles::tests::{add_check_output, check},
    };

    #[test]
    fn a_denial_by_a_check_ends_with_the_command_that_prints_its_output() {
        let mut observed = pending();
        check(&mut observed, RuleEffect::Deny, CheckPhase::Matched);
        assert_eq!(with_output_command("Denied.".to_owned(), &observed), "Denied.");
        add_check_output(&mut observed);
        let message = with_output_command("x".repeat(MAX_MESSAGE_BYTES), &observed);
        assert!(message.ends_with("kubectl get plans.ashlar.dev app-1 -n team -o jsonpath='{.spec.text}'"));
        assert!(message.len() <= MAX_MESSAGE_BYTES);
    }
}
