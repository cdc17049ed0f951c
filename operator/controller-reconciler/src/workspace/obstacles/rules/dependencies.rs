//! Orders Workspaces by their dependencies. An apply waits until the Workspace's dependencies are ready, and a destroy
//! waits for its dependents. These obstacles delay only changes, so a Workspace that is in sync keeps checking for
//! drift.

use ashlar_api::{PlanKind, Reason, Remover};
use ashlar_controller_model::reporting::message::join_truncated;

use crate::{
    cluster::dependencies::Blocker,
    workspace::{
        observation::{Observation, task::Task},
        obstacles::obstacle::{Event, Obstacle, Poll, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    match (observed.task(), &observed.blocker) {
        (Task::Converge(PlanKind::Destroy), _) if observed.dependents.is_empty() => Vec::new(),
        (Task::Converge(PlanKind::Destroy), _) => vec![awaits_dependents(observed)],
        (Task::Converge(_), Some(Blocker::NotReady(cause))) => vec![awaits_dependency(observed, cause)],
        _ => Vec::new(),
    }
}

fn awaits_dependents(observed: &Observation) -> Obstacle {
    let message = format!(
        "Waiting until these dependents are destroyed or deleted, or are up to date without this \
         Workspace: {}.",
        join_truncated(&observed.dependents, ", ", 800)
    );
    let remedy = "Delete them, or remove their references to this Workspace and apply that change.";

    wait(Reason::DependentsExist, message, Poll::Soon).remedy(Remover::Editor, remedy)
}

fn awaits_dependency(observed: &Observation, cause: &str) -> Obstacle {
    let message = match &observed.awaited_prune {
        Some(prune) => format!("{cause} {prune}"),
        None => cause.to_owned(),
    };
    let remedy = "Resolve what the dependency is waiting for. If it does not exist, create it or correct the \
                  reference.";

    // A dependency that another shard of the operator manages triggers no watch event here, so it is polled.
    wait(Reason::DependencyNotReady, message, Poll::Retry).remedy(Remover::Dependency, remedy)
}

fn wait(reason: Reason, message: String, poll: Poll) -> Obstacle {
    Obstacle {
        is_complete: true,
        event: Event::Normal,
        poll,
        ..Obstacle::delay(Stops::Change, reason, message)
    }
}
