//! Only one run at a time may use a state.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    Vec::from_iter(
        observed
            .lock
            .iter()
            .filter(|wait| wait.until > observed.now)
            .map(|wait| {
                // Another replica may still be creating resources. A user's lock does not block a deletion.
                let stops = Stops::Locking {
                    and_release: wait.lock.by_replica,
                };
                Obstacle {
                    is_complete: true,
                    poll: Poll::At(wait.until),
                    ..Obstacle::new(Effect::Delay, stops, Reason::LockHeld, &wait.lock.message).remedy(
                        Remover::Operator,
                        "Wait for the holder. Release its lock only if you know that it has ended.",
                    )
                }
            }),
    )
}
