//! A plan needs approval if it reverts drift that `spec.driftDetection` ignores, or only wants reported.
//!
//! `observe::drift` compares the plan with those settings, and stores the answer in `observed.correction`.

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
        "spec.driftDetection does not allow the plan to act on drift or repeat changes automatically."
    };
    vec![Obstacle::needs_approval(Reason::DriftDetected, message, "")]
}
