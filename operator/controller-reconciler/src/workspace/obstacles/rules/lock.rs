//! Only one run at a time may use a state.
//!
//! The reconciler learns of a held lock from a run that failed to acquire it. This obstacle delays the next attempt by
//! a few seconds.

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

    // `and_release` says whether the lock also delays the last steps of a deletion. It does in two cases:
    // - Another replica of the operator has the lock, and may still be creating resources.
    // - Holds, a handover or a suspension have yet to be stored with the state, and would otherwise be lost.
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
