//! `PlanOnly` mode applies nothing but Operations.

use ashlar_api::{Mode, PlanKind, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let has_plan = observed
        .pending_plan()
        .is_some_and(|plan| plan.kind != PlanKind::Operation);
    let applies = has_plan && observed.mode == Mode::PlanOnly && observed.is_converging();
    let message = "No plan is applied, because spec.mode is PlanOnly.";
    Vec::from_iter(applies.then(|| {
        Obstacle::denial(Stops::Nothing, Reason::PlanOnly, message)
            .remedy(Remover::Editor, "To apply plans, set spec.mode to Manage.")
    }))
}
