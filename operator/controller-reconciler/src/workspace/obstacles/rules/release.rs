//! A deleted Workspace stays until its state has been released.

use ashlar_api::Reason;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let error = observed
        .finalization
        .iter()
        .filter_map(|result| result.as_ref().err());
    Vec::from_iter(error.map(|error| Obstacle::transient(Stops::Release, Reason::Unreadable, error)))
}
