//! A plan is blocked while a policy or an approval cannot be read or evaluated, because it might forbid the plan.

use ashlar_api::{Reason, Remover};

use crate::{
    policy::Problem,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Obstacle, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if observed.pending_plan().is_none() {
        return Vec::new();
    }

    let findings = &observed.findings;
    let of_policies = findings.problems.iter().map(of_policy);
    of_policies
        .chain(findings.spec_problem.iter().map(of_spec))
        .collect()
}

fn of_policy(Problem { reason, message }: &Problem) -> Obstacle {
    match reason {
        Reason::Unreadable => Obstacle::delay(Stops::Gate, *reason, message)
            .remedy(Remover::Operator, "The plan is blocked until this succeeds."),
        _ => Obstacle::denial(Stops::Gate, *reason, message)
            .remedy(Remover::Administrator, "Correct that PlanPolicy."),
    }
}

fn of_spec(Problem { reason, message }: &Problem) -> Obstacle {
    Obstacle::denial(Stops::Gate, *reason, message).remedy(Remover::Editor, "Correct that field.")
}
