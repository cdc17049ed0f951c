//! A run that failed is not repeated with the same inputs until its retry is due.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::result::is_permanent;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Event, Obstacle, Poll, Stops},
};

const ENDS_HOLD: &str = "kubectl ashlar reconcile plans sooner, but it ends the hold on cancelled changes and leaves them to the approval policy.";

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let inputs = match (observed.task(), observed.task_inputs()) {
        (Task::Reencrypt | Task::Settle(_), _) => None,
        (Task::Converge(_), _) if observed.requested => return Vec::new(),
        (_, Some(Ok((inputs, _)))) => Some(inputs),
        _ => return Vec::new(),
    };
    let failure = observed.failure.as_ref();
    let failure = failure.filter(|failure| failure.inputs == inputs && failure.until > observed.now);
    Vec::from_iter(failure.map(|failure| {
        let is_cancelled = failure.reason == Reason::Cancelled;
        let (effect, remedy) = match failure.reason {
            Reason::Cancelled => (Effect::Deny, "Wait for the next plan, and approve it if the cancelled changes are wanted."),
            reason if is_permanent(reason) => (
                Effect::Deny,
                "Fix the cause. A change to the Workspace or its inputs starts a new plan; after any other fix, request one.",
            ),
            _ => (
                Effect::Delay,
                "Fix the cause. The operator retries, or you can request a new plan now.",
            ),
        };
        let (remedy, command) = match is_cancelled || observed.has_cancelled_hold {
            true => (format!("{remedy} {ENDS_HOLD}"), None),
            false => (remedy.to_owned(), Some(observed.command("reconcile", &[]))),
        };
        Obstacle {
            is_complete: !is_cancelled,
            commands: Vec::from_iter(command.filter(|_| observed.is_converging())),
            until: Some(failure.until),
            event: Event::None,
            poll: Poll::At(failure.until),
            ..Obstacle::new(effect, Stops::Task, failure.reason, &failure.message)
                .remedy(Remover::Editor, remedy)
        }
    }))
}
