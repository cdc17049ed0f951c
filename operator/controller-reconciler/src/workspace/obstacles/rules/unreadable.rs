//! A state or an input that cannot be read is never treated as empty.

use ashlar_api::Reason;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let error = match (&observed.unreadable, &observed.inputs) {
        _ if observed.task() == Task::Release => return Vec::new(),
        (Some(error), _) => error.as_str(),
        (None, None) => "The inputs have not been read.",
        (None, Some(_)) => return Vec::new(),
    };
    vec![Obstacle::transient(Stops::Work, Reason::Unreadable, error)]
}
