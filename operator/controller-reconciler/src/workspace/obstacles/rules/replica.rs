//! Delays applies if another tool has written or locked the state's replica, because that tool may be managing the same
//! resources.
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
    // Only ordinary plans and applies wait. Other tasks continue, such as the Operation that recovers the state.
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
        // The condition shows the message alone, without the remedy.
        is_complete: true,
        report,
        event: Event::None,
        ..Obstacle::delay(Stops::Apply, *reason, message).remedy(Remover::StateAdmin, remedy)
    }]
}
