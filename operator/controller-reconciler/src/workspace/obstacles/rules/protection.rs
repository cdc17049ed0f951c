//! A protected Workspace is not deleted, even with its namespace.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if !(observed.deleting && observed.deletion_protection) {
        return Vec::new();
    }

    let message = "The Workspace is being deleted, but is protected.";
    let remedy = "To continue, set spec.deletionProtection to false.";
    let denial = Obstacle::denial(Stops::Everything, Reason::DeletionProtected, message);
    vec![denial.remedy(Remover::Editor, remedy)]
}
