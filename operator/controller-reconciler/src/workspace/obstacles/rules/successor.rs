//! Delays the destroy of a Workspace that a GitOps tool has deleted, in case a *successor* appears: a Workspace that
//! takes over its state.
//!
//! When a Workspace is renamed or moved, a sync can delete the old one before the new one exists. The new one is
//! created later in the same sync, or by the sync of another Application or Kustomization.

use ashlar_api::{Reason, Remover};

use crate::{
    cluster::gitops::intent::Intent,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let (deadline, message) = match (&observed.intent, observed.successor_deadline) {
        // `owner` is a GitOps object that has not seen the revision that removed this Workspace.
        (Intent::Behind { owner, until }, _) => (
            *until,
            format!(
                "The destroy waits, for at most ten minutes, until {owner} has seen the revision that \
                 removed this Workspace. That revision may have moved it there."
            ),
        ),
        (_, Some(deadline)) => (
            deadline,
            "The destroy starts shortly, unless the same sync creates a Workspace that takes over the state."
                .to_owned(),
        ),
        (_, None) => return Vec::new(),
    };
    // Only ordinary planning and applying (*converging*) is delayed. Other tasks, such as an Operation, proceed.
    if deadline <= observed.now || !observed.is_converging() {
        return Vec::new();
    }

    vec![Obstacle {
        is_complete: true,
        until: Some(deadline),
        report: Report::Progressing,
        event: Event::Normal,
        poll: Poll::Soon,
        ..Obstacle::delay(Stops::Apply, Reason::Progressing, message)
            .remedy(Remover::Operator, "Wait for the sync.")
    }]
}
