//! Planning against a missing, replaced or rolled-back state would duplicate resources or destroy unrelated ones.

use ashlar_api::{Reason, Remover};
use ashlar_controller_model::state_conflict::Divergence;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let is_exempt = matches!(observed.task(), Task::Release | Task::Operation(_));
    Vec::from_iter(observed.conflict.as_ref().filter(|_| !is_exempt).map(|conflict| {
        let (reason, report) = match conflict.divergence {
            Divergence::Missing => (Reason::Unreadable, Report::Retrying),
            Divergence::OtherLineage | Divergence::OlderSerial => (Reason::StateConflict, Report::Stalled),
        };
        Obstacle {
            is_complete: true,
            commands: vec![observed.command("state history", &[])],
            report,
            event: Event::WarningAs(Reason::StateConflict),
            poll: Poll::Retry,
            ..Obstacle::denial(Stops::Work, reason, &conflict.message).remedy(
                Remover::StateAdmin,
                "Restore the expected state from a backup, its replica or its history.",
            )
        }
    }))
}
