//! Only one run at a time may use a state.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(wait) = &observed.lock else {
        return Vec::new();
    };
    if wait.until <= observed.now {
        return Vec::new();
    }

    // Another replica may still be creating resources. A user's lock delays a deletion only if holds, a
    // handover or a suspension would be lost.
    let and_release =
        wait.lock.by_replica || observed.store_holds_at.is_some() || observed.must_record_release();
    let stops = Stops::Locking { and_release };

    let remedy = "Wait for the holder. Release its lock only if you know that it has ended.";
    vec![Obstacle {
        is_complete: true,
        poll: Poll::At(wait.until),
        ..Obstacle::delay(stops, Reason::LockHeld, &wait.lock.message).remedy(Remover::Operator, remedy)
    }]
}
