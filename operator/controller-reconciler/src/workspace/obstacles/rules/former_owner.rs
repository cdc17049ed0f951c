//! A deleted Workspace waits while its state belongs to another Workspace that is being deleted too. That owner may be
//! handing the state to this Workspace, which must then destroy the resources.

use ashlar_api::{DeletionPolicy, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let would_destroy = observed.deleting
        && observed.deletion_policy == DeletionPolicy::Destroy
        && observed.mode.changes_infrastructure();
    if !would_destroy || !observed.state.is_owner_deleted {
        return Vec::new();
    }

    let message = "The state belongs to another Workspace that is being deleted.";
    vec![Obstacle {
        poll: Poll::Transient,
        ..Obstacle::delay(Stops::Everything, Reason::Unreadable, message)
            .remedy(Remover::Operator, "Waiting until that one is gone.")
    }]
}
