//! Drift that is ignored, or only to be reported, is not reverted automatically.

use ashlar_api::Reason;

use crate::workspace::{
    observation::{Correction, Observation},
    obstacles::obstacle::Obstacle,
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let plan = observed
        .pending_plan()
        .filter(|_| observed.correction != Correction::Allowed);
    Vec::from_iter(plan.map(|plan| {
        let message = match plan.reverts_ignored_drift {
            true => "The plan reverts ignored drift.",
            false => "spec.driftDetection does not allow the plan to act on drift automatically.",
        };
        Obstacle::needs_approval(Reason::DriftDetected, message, "")
    }))
}
