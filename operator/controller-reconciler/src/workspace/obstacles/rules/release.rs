//! A deleted Workspace stays until its state has been released.

use ashlar_api::Reason;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    match &observed.finalization {
        Some(Err(error)) => vec![Obstacle::transient(Stops::Release, Reason::Unreadable, error)],
        _ => Vec::new(),
    }
}
