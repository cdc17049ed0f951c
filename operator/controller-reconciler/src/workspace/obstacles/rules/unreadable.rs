//! A state or an input that cannot be read is never treated as empty.

use ashlar_api::Reason;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let unread = observed
        .inputs
        .is_none()
        .then_some("The inputs have not been read.");
    let error = observed
        .unreadable
        .as_deref()
        .or(unread)
        .filter(|_| observed.task() != Task::Release);
    Vec::from_iter(error.map(|error| Obstacle::transient(Stops::Work, Reason::Unreadable, error)))
}
