//! A run that failed is not repeated with the same inputs until its retry is due.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::result::is_permanent;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Event, Obstacle, Poll, Stops},
};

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
        let (effect, remedy) = match failure.reason {
            Reason::Cancelled => (Effect::Deny, "To continue now, request a new plan."),
            reason if is_permanent(reason) => (
                Effect::Deny,
                "Fix the cause. If that changes no input, request a new plan.",
            ),
            _ => (
                Effect::Delay,
                "Fix the cause. The operator retries, or you can request a new plan now.",
            ),
        };
        Obstacle {
            is_complete: failure.reason != Reason::Cancelled,
            commands: Vec::from_iter(
                observed
                    .is_converging()
                    .then(|| observed.command("reconcile", &[])),
            ),
            until: Some(failure.until),
            event: Event::None,
            poll: Poll::At(failure.until),
            ..Obstacle::new(effect, Stops::Task, failure.reason, &failure.message)
                .remedy(Remover::Editor, remedy)
        }
    }))
}
