//! Only one run at a time may use a state.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let active = observed.lock.iter().filter(|wait| wait.until > observed.now);
    Vec::from_iter(active.map(|wait| {
        // Another replica may still be creating resources. A user's lock delays a deletion only if holds, a handover or a
        // suspension would be lost.
        let stops = Stops::Locking {
            and_release: wait.lock.by_replica
                || observed.store_holds_at.is_some()
                || observed.must_record_release(),
        };
        Obstacle {
            is_complete: true,
            poll: Poll::At(wait.until),
            ..Obstacle::delay(stops, Reason::LockHeld, &wait.lock.message).remedy(
                Remover::Operator,
                "Wait for the holder. Release its lock only if you know that it has ended.",
            )
        }
    }))
}
