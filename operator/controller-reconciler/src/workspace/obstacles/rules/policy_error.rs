//! A policy or an approval that cannot be read or evaluated might forbid the plan.

use ashlar_api::{Reason, Remover};

use crate::{
    policy::Problem,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Obstacle, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let problems = observed
        .findings
        .problems
        .iter()
        .filter(|_| observed.pending_plan().is_some());
    Vec::from_iter(problems.map(|Problem { reason, message }| {
        match reason {
            Reason::Unreadable => Obstacle::delay(Stops::Gate, *reason, message)
                .remedy(Remover::Operator, "The plan is blocked until this succeeds."),
            _ if message.starts_with("spec.") => {
                Obstacle::denial(Stops::Gate, *reason, message).remedy(Remover::Editor, "Correct that field.")
            }
            _ => Obstacle::denial(Stops::Gate, *reason, message)
                .remedy(Remover::Administrator, "Correct that PlanPolicy."),
        }
    }))
}
