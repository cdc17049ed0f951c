//! The deleted owner of a state may be handing it to this Workspace, which must then destroy it.

use ashlar_api::{DeletionPolicy, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let waits = observed.deleting
        && observed.state.is_owner_deleted
        && observed.deletion_policy == DeletionPolicy::Destroy
        && observed.mode.changes_infrastructure();
    let message = "The state belongs to another Workspace that is being deleted.";
    Vec::from_iter(waits.then(|| {
        Obstacle {
            poll: Poll::Transient,
            ..Obstacle::delay(Stops::Everything, Reason::Unreadable, message)
                .remedy(Remover::Operator, "Waiting until that one is gone.")
        }
    }))
}
