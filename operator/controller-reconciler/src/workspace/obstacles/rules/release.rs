//! A deleted Workspace keeps its finalizer until its state has been *released*: left for another Workspace, or deleted
//! if it is empty. A *finalize run* does that, and also stores the Workspace's holds with the state.
//!
//! This rule delays the release in two cases:
//!
//! - The finalize run has failed.
//! - The PlanApprovals could not be read. One of them may be a rejection, and the state's next Workspace would lack the
//!   hold on the rejected changes.

use ashlar_api::Reason;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let error = match (&observed.finalization, &observed.unread_rejections) {
        (Some(Err(error)), _) => error,
        (None, Some(error)) if observed.task() == Task::Release => error,
        _ => return Vec::new(),
    };

    vec![Obstacle::transient(Stops::Release, Reason::Unreadable, error)]
}
