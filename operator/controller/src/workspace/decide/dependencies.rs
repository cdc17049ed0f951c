//! Delays work for the sake of other Workspaces: dependencies are applied first, and destroyed last.

use ashlar_api::PlanKind;

use crate::{
    cluster::dependencies::Blocker,
    model::request::Cause,
    workspace::{
        decision::{Decision, Wait},
        observation::Observation,
    },
};

/// Replaces `decision`, which is about a plan of this kind, if it must wait.
pub(super) fn restrict(observed: &Observation, kind: PlanKind, decision: Decision) -> Decision {
    let proceeds = match decision {
        // A Workspace that is in sync stays ready, and keeps checking for drift.
        Decision::Plan { cause, .. } => cause != Cause::Interval,
        Decision::Apply { .. } | Decision::Wait(Wait::Inputs(_)) => true,
        _ => false,
    };
    match (kind, &observed.blocker) {
        (PlanKind::Destroy, _) if proceeds && !observed.dependents.is_empty() => {
            Decision::Wait(Wait::Dependents(observed.dependents.clone()))
        }
        (PlanKind::Destroy, _) | (_, None) => decision,
        (_, Some(blocker)) if proceeds || matches!(blocker, Blocker::Cycle(_)) => {
            Decision::Wait(Wait::Dependency(blocker.clone()))
        }
        _ => decision,
    }
}
