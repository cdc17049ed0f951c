//! A run that failed is not repeated with the same inputs until its retry is due.
//!
//! A run that a user has cancelled counts as failed too. The cancellation also leaves a hold on its changes, which a
//! reconcile request ends; see `observe::holds`.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::run::result::is_permanent;

use crate::workspace::{
    observation::{Failure, Observation, task::Task},
    obstacles::obstacle::{Event, Obstacle, Poll, Stops},
};

const ENDS_HOLD: &str = "kubectl ashlar reconcile plans sooner, but it ends the hold on cancelled changes \
                         and leaves them to the approval policy.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    // The input digest of the next run. A run that encrypts or settles has none. A reconcile request skips the backoff.
    let inputs = match (observed.task(), observed.task_inputs()) {
        (Task::Reencrypt | Task::Settle(_), _) => None,
        (Task::Converge(_), _) if observed.requested => return Vec::new(),
        (_, Some(Ok((inputs, _)))) => Some(inputs),
        _ => return Vec::new(),
    };

    match &observed.failure {
        Some(failure) if failure.inputs == inputs && failure.until > observed.now => {
            vec![describe(observed, failure)]
        }
        _ => Vec::new(),
    }
}

fn describe(observed: &Observation, failure: &Failure) -> Obstacle {
    let is_cancelled = failure.reason == Reason::Cancelled;
    let (effect, advice) = if is_cancelled {
        (
            Effect::Deny,
            "Wait for the next plan, and approve it if the cancelled changes are wanted.",
        )
    } else if is_permanent(failure.reason) {
        (
            Effect::Deny,
            "Fix the cause. A change to the Workspace or its inputs starts a new plan; after any other fix, \
             request one.",
        )
    } else {
        (
            Effect::Delay,
            "Fix the cause. The operator retries, or you can request a new plan now.",
        )
    };

    // A request for a plan would end the hold of a cancellation, so it is explained instead of offered.
    let mut remedy = advice.to_owned();
    let mut commands = Vec::new();
    if is_cancelled || observed.has_cancelled_hold {
        remedy += &format!(" {ENDS_HOLD}");
    } else if observed.is_converging() {
        commands.push(observed.command("reconcile", &[]));
    }

    Obstacle {
        is_complete: !is_cancelled,
        commands,
        until: Some(failure.until),
        event: Event::None,
        poll: Poll::At(failure.until),
        ..Obstacle::new(effect, Stops::Task, failure.reason, &failure.message).remedy(Remover::Editor, remedy)
    }
}
