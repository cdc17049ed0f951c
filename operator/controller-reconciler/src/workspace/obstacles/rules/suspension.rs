//! A suspended Workspace starts no plan or apply. Operations still run, because suspending is how a user edits the
//! state and the configuration without a plan in between.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, RESUMING_DESTROYS, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if !observed.suspended || observed.operation.is_some() || observed.task() == Task::Release {
        return Vec::new();
    }

    // `Stops::Work` still lets the finalizer be added, and `Stops::Everything` does not. A suspended Workspace needs
    // the finalizer if it owns a state with content, which it can receive from a deleted Workspace even while
    // suspended.
    let needs_finalizer = !observed.state.foreign && observed.state.entry_count > 0;
    let stops = if needs_finalizer {
        Stops::Work
    } else {
        Stops::Everything
    };

    let (mut message, remedy) = match &observed.suspension {
        Some(suspension) => (
            suspension.message(),
            "Resume the Workspace. A sync does not end this suspension.",
        ),
        None => (
            "The Workspace is suspended.".to_owned(),
            "Set spec.suspend to false to resume.",
        ),
    };
    if observed.deleting {
        message += &format!(" {RESUMING_DESTROYS}");
    }

    vec![Obstacle {
        commands: vec![observed.command("resume", &[])],
        ..Obstacle::delay(stops, Reason::Suspended, message).remedy(Remover::Editor, remedy)
    }]
}
