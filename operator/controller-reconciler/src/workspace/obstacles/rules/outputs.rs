//! A Workspace is not ready, and its dependents wait, until its outputs are written.

use ashlar_api::Reason;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let error = observed.outputs_error.iter().filter(|_| observed.is_converging());
    Vec::from_iter(error.map(|error| Obstacle::transient(Stops::Readiness, Reason::OutputsFailed, error)))
}
