//! A Workspace stops if its state is missing, replaced or rolled back. A plan against such a state would duplicate
//! resources or destroy unrelated ones.

use ashlar_api::{Reason, Remover};
use ashlar_controller_model::states::state_conflict::Divergence;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(conflict) = &observed.conflict else {
        return Vec::new();
    };
    // Two tasks may continue. A release removes a deleted Workspace without destroying anything. An Operation becomes
    // the task during a conflict only if it restores the state, and so repairs the conflict.
    if matches!(observed.task(), Task::Release | Task::Operation(_)) {
        return Vec::new();
    }

    let (reason, report) = match conflict.divergence {
        Divergence::Missing => (Reason::Unreadable, Report::Retrying),
        Divergence::OtherLineage | Divergence::OlderSerial => (Reason::StateConflict, Report::Stalled),
    };
    let remedy = "Restore the expected state from a backup, its replica or its history.";
    vec![Obstacle {
        is_complete: true,
        commands: vec![observed.command("state history", &[])],
        report,
        event: Event::WarningAs(Reason::StateConflict),
        poll: Poll::Retry,
        ..Obstacle::denial(Stops::Work, reason, &conflict.message).remedy(Remover::StateAdmin, remedy)
    }]
}
