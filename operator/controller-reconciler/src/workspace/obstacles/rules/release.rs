//! A deleted Workspace stays until its state has been released, with the holds of all rejections.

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
