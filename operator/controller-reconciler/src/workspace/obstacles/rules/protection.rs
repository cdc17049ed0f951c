//! A protected Workspace is not deleted, even with its namespace.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let message = "The Workspace is being deleted, but is protected.";
    Vec::from_iter((observed.deleting && observed.deletion_protection).then(|| {
        Obstacle::new(
            Effect::Deny,
            Stops::Everything,
            Reason::DeletionProtected,
            message,
        )
        .remedy(
            Remover::Editor,
            "To continue, set spec.deletionProtection to false.",
        )
    }))
}
