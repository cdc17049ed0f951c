//! Drift that is ignored, or only to be reported, is not reverted automatically.

use ashlar_api::Reason;

use crate::workspace::{
    observation::{Correction, Observation},
    obstacles::obstacle::Obstacle,
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(plan) = observed.pending_plan() else {
        return Vec::new();
    };
    if observed.correction == Correction::Allowed {
        return Vec::new();
    }

    let message = if plan.reverts_ignored_drift {
        "The plan reverts ignored drift."
    } else {
        "spec.driftDetection does not allow the plan to act on drift automatically."
    };
    vec![Obstacle::needs_approval(Reason::DriftDetected, message, "")]
}
