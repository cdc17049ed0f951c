//! A suspended Workspace starts no plan or apply. Operations still run, because a user suspends a Workspace in order to
//! edit its state and its configuration without a plan in between. A deletion that destroys nothing (`Task::Release`)
//! also continues.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, RESUMING_DESTROYS, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if !observed.suspended || observed.operation.is_some() || observed.task() == Task::Release {
        return Vec::new();
    }

    // A Workspace needs the finalizer if it owns a state with content. Even a suspended Workspace can receive such a
    // state from a deleted one. `Stops::Work` still lets the finalizer be added, and `Stops::Everything` does not.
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
