//! Under `Manual`, every plan needs approval.

use ashlar_api::{ApprovalPolicy, Reason};

use crate::workspace::{observation::Observation, obstacles::obstacle::Obstacle};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let applies = observed.pending_plan().is_some() && observed.approval.policy == ApprovalPolicy::Manual;
    Vec::from_iter(
        applies
            .then(|| Obstacle::needs_approval(Reason::ManualApproval, "The approval policy is Manual.", "")),
    )
}
