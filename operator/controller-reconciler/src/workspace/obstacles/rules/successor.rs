//! Argo CD prunes a renamed Workspace before it creates the successor.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let deadline = observed
        .successor_deadline
        .filter(|deadline| *deadline > observed.now && observed.is_converging());
    let message =
        "The destroy starts shortly, unless the same sync creates a Workspace that takes over the state.";
    Vec::from_iter(deadline.map(|deadline| {
        Obstacle {
            is_complete: true,
            until: Some(deadline),
            report: Report::Progressing,
            event: Event::Normal,
            poll: Poll::Soon,
            ..Obstacle::delay(Stops::Apply, Reason::Progressing, message)
                .remedy(Remover::Operator, "Wait for the sync.")
        }
    }))
}
