//! An apply starts only while the windows of the Workspace and of every PlanPolicy allow it.

use ashlar_api::{Reason, Remover};
use ashlar_policy::Closure;

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Event, Obstacle, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let closures = observed.findings.closures.iter();
    closures
        .map(|(origin, closure)| closed_by(origin, closure))
        .collect()
}

/// `origin` names the field or the PlanPolicy whose windows are closed.
fn closed_by(origin: &str, closure: &Closure) -> Obstacle {
    Obstacle {
        // The message already says when the apply starts.
        is_complete: true,
        until: closure.opens_at(),
        report: Report::Waiting,
        event: Event::Normal,
        ..Obstacle::delay(Stops::Apply, Reason::AwaitingWindow, closure.describe(origin))
            .remedy(Remover::Operator, "Wait until the windows allow applies.")
    }
}
