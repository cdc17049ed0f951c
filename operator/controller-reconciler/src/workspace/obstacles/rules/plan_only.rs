//! `PlanOnly` mode applies nothing but Operations.

use ashlar_api::{Mode, ObstacleEffect as Effect, PlanKind, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let plan = observed
        .pending_plan()
        .filter(|plan| plan.kind != PlanKind::Operation);
    let message = "No plan is applied, because spec.mode is PlanOnly.";
    Vec::from_iter(
        (plan.is_some() && observed.mode == Mode::PlanOnly && observed.is_converging()).then(|| {
            Obstacle::new(Effect::Deny, Stops::Nothing, Reason::PlanOnly, message)
                .remedy(Remover::Editor, "To apply plans, set spec.mode to Manage.")
        }),
    )
}
