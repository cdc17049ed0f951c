//! Delays applies if another tool has written or locked the state's replica, because that tool may be managing the same
//! resources. Also keeps a Workspace from being ready until a restored state has been compared with the replica.
//!
//! The *state's replica* is a copy of the state in an external backend; see `observe::replica`.

use ashlar_api::{Reason, Remover};

use crate::{
    policy::Problem,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
    },
};

const UNCOMPARED: &str = "No outputs are published, and dependents wait, until a comparison with the replica shows that \
                          the state is current.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    // Only ordinary plans and applies wait. Other tasks continue, such as the Operation that recovers the state.
    if !observed.is_converging() {
        return Vec::new();
    }

    let other_writer = observed.replica.other_writer.as_ref().map(of_other_writer);
    let comparison = observed
        .awaits_comparison
        .then(|| of_comparison(observed, other_writer.as_ref()));
    other_writer.into_iter().chain(comparison).collect()
}

fn of_other_writer(Problem { reason, message }: &Problem) -> Obstacle {
    let (report, remedy) = match reason {
        Reason::ReplicaConflict => (
            Report::Stalled,
            "Stop the other writer. Then recover its state, or move its object away.",
        ),
        _ => (
            Report::Retrying,
            "Wait until the holder has released the replica's lock.",
        ),
    };
    Obstacle {
        // The condition shows the message alone, without the remedy.
        is_complete: true,
        report,
        event: Event::None,
        ..Obstacle::delay(Stops::Apply, *reason, message).remedy(Remover::StateAdmin, remedy)
    }
}

fn of_comparison(observed: &Observation, other_writer: Option<&Obstacle>) -> Obstacle {
    let obstacle = match (other_writer, &observed.replica.error) {
        (Some(obstacle), _) => obstacle.clone(),
        (None, Some(error)) => Obstacle::delay(Stops::Readiness, Reason::BackendFailed, error).remedy(
            Remover::Editor,
            "Fix this cause. To continue without the comparison, remove spec.state.replica.",
        ),
        (None, None) => Obstacle {
            is_complete: true,
            report: Report::Progressing,
            ..Obstacle::delay(Stops::Readiness, Reason::Progressing, "")
                .remedy(Remover::Operator, "Wait for the comparison.")
        },
    };
    Obstacle {
        stops: Stops::Readiness,
        message: format!("{UNCOMPARED} {}", obstacle.message).trim_end().to_owned(),
        event: Event::None,
        poll: Poll::NextCheck,
        ..obstacle
    }
}
