//! A Workspace is not ready, and its dependents wait, until its outputs are written.

use ashlar_api::Reason;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    match &observed.outputs_error {
        Some(error) if observed.is_converging() => vec![Obstacle::transient(
            Stops::Readiness,
            Reason::OutputsFailed,
            error,
        )],
        _ => Vec::new(),
    }
}
