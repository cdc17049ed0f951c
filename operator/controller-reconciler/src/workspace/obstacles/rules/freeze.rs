//! A PlanPolicy can stop all applies. Plans still collect their approvals.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    Vec::from_iter(observed.findings.freezes.iter().map(|name| {
        Obstacle {
            report: Report::Waiting,
            ..Obstacle::new(
                Effect::Delay,
                Stops::Apply,
                Reason::Frozen,
                format!("PlanPolicy {name} has frozen applies."),
            )
            .remedy(
                Remover::Administrator,
                "The plan is applied when an administrator ends the freeze.",
            )
        }
    }))
}
