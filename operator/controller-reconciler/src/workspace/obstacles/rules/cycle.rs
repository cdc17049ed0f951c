//! A Workspace in a dependency cycle does not plan or apply, because the members would wait for each other for ever. A
//! destroy is exempt.

use ashlar_api::{PlanKind, Reason, Remover};
use ashlar_controller_model::reporting::message::join_truncated;

use crate::{
    cluster::dependencies::Blocker,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Obstacle, Poll, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(Blocker::Cycle(path)) = &observed.blocker else {
        return Vec::new();
    };
    let waits_for_dependencies = observed.is_converging() && observed.plan_kind() != PlanKind::Destroy;
    if !waits_for_dependencies {
        return Vec::new();
    }

    let message = format!(
        "The Workspace depends on itself: {}.",
        join_truncated(path, " -> ", 800)
    );
    vec![Obstacle {
        poll: Poll::Retry,
        ..Obstacle::denial(Stops::Task, Reason::DependencyCycle, message).remedy(
            Remover::Editor,
            "Remove one of these dependsOn or outputRef entries.",
        )
    }]
}
