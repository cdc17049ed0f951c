//! Under `Manual`, every plan needs approval.

use ashlar_api::{ApprovalPolicy, Reason};

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if observed.pending_plan().is_none() || observed.approval.policy != ApprovalPolicy::Manual {
        return Vec::new();
    }

    let message = "The approval policy is Manual.";
    vec![Obstacle::needs_approval(Reason::ManualApproval, message, "")]
}
