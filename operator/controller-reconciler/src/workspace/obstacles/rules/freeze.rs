//! A PlanPolicy can stop all applies. Plans still collect their approvals.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let policies = &observed.findings.freezes;
    policies.iter().map(|policy| frozen_by(policy)).collect()
}

fn frozen_by(policy: &str) -> Obstacle {
    let message = format!("PlanPolicy {policy} has frozen applies.");
    let remedy = "The plan is applied when an administrator ends the freeze.";
    Obstacle {
        report: Report::Waiting,
        ..Obstacle::delay(Stops::Apply, Reason::Frozen, message).remedy(Remover::Administrator, remedy)
    }
}
