//! Applies wait while the state's replica has another writer's state or lock, because a second tool may be managing the
//! same resources.
//!
//! The *state's replica* is a copy of the state in an external backend; see `observe::replica`.

use ashlar_api::{Reason, Remover};

use crate::{
    policy::Problem,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Report, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(Problem { reason, message }) = &observed.replica.other_writer else {
        return Vec::new();
    };
    if !observed.is_converging() {
        return Vec::new();
    }

    let (report, remedy) = match reason {
        Reason::ReplicaConflict => (
            Report::Stalled,
            "Stop the other writer. Then recover its state, or move its object away.",
        ),
        _ => (
            Report::Retrying,
            "Wait until the holder has released the replica's lock.",
        ),
    };
    vec![Obstacle {
        is_complete: true,
        report,
        event: Event::None,
        ..Obstacle::delay(Stops::Apply, *reason, message).remedy(Remover::StateAdmin, remedy)
    }]
}
