//! A run that failed is not repeated with the same inputs until its retry is due.
//!
//! A run that a user has cancelled counts as failed too. The cancellation also leaves a *hold*, which makes the
//! cancelled changes need approval in later plans. A reconcile request ends that hold; see `observe::holds`.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::run::result::is_permanent;

use crate::workspace::{
    observation::{Failure, Observation, task::Task},
    obstacles::obstacle::{Event, Obstacle, Poll, Stops},
};

const ENDS_HOLD: &str = "kubectl ashlar reconcile plans sooner, but it ends the hold on cancelled changes \
                         and leaves them to the approval policy.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    // `inputs` is the input digest of the next run. Encrypting the state again and recording that uncertain changes are
    // resolved (`Settle`) need no plan, so they have no digest. A reconcile request skips the backoff of `Converge`,
    // which is the ordinary work of planning and applying.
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

    // After a cancellation, the `reconcile` command would end the hold, so the remedy warns about it instead of
    // offering it. Otherwise it is offered only for the `Converge` task, the only one whose backoff it skips.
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
