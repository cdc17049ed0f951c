//! A PlanPolicy can stop all applies. Plans still collect their approvals.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    Vec::from_iter(observed.findings.freezes.iter().map(|name| {
        let message = format!("PlanPolicy {name} has frozen applies.");
        let remedy = "The plan is applied when an administrator ends the freeze.";
        Obstacle {
            report: Report::Waiting,
            ..Obstacle::delay(Stops::Apply, Reason::Frozen, message).remedy(Remover::Administrator, remedy)
        }
    }))
}
