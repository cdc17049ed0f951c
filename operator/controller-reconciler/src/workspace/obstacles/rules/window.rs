//! An apply starts only while the windows of the Workspace and of every PlanPolicy allow it.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Event, Obstacle, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    Vec::from_iter(observed.findings.closures.iter().map(|(origin, closure)| {
        Obstacle {
            // The message already says when the apply starts.
            is_complete: true,
            until: closure.opens_at(),
            report: Report::Waiting,
            event: Event::Normal,
            ..Obstacle::delay(Stops::Apply, Reason::AwaitingWindow, closure.describe(origin))
                .remedy(Remover::Operator, "Wait until the windows allow applies.")
        }
    }))
}
