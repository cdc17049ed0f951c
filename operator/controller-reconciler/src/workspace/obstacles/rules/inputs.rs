//! Nothing is planned without the source and every input.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::inputs::InputError;

use crate::workspace::{
    observation::{Freshness, Observation},
    obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let source = observed.source.as_ref().filter(|_| observed.is_converging());
    let is_unfetched =
        source.is_some_and(|source| source.freshness == Freshness::Outdated && source.retry_at.is_none());
    let obstacle = match (
        observed.task_inputs(),
        source.and_then(|source| source.error.as_ref()),
    ) {
        (Some(Err(InputError::SourceFailed(message))), _) if is_unfetched => Obstacle {
            report: Report::Progressing,
            event: Event::None,
            ..Obstacle::delay(Stops::Task, Reason::Fetching, message)
                .remedy(Remover::Operator, "Wait for the fetch.")
        },
        (Some(Err(error)), _) => of_error(observed, error),
        // The last revision can still be planned, but no newer one arrives.
        (Some(Ok(_)), Some(error)) if !observed.deleting => Obstacle {
            stops: Stops::Nothing,
            ..of_error(observed, error)
        },
        _ => return Vec::new(),
    };
    vec![obstacle]
}

fn of_error(observed: &Observation, error: &InputError) -> Obstacle {
    let is_absent = matches!(error, InputError::Missing(_) | InputError::MissingFrom { .. });
    let (effect, remedy) = match error {
        InputError::UnreadableOutputs { .. } => (
            Effect::Delay,
            "Fix this cause. The operator then reads the outputs again.",
        ),
        InputError::Missing(_) | InputError::MissingFrom { .. } => {
            (Effect::Delay, "Add the missing input or correct the reference.")
        }
        InputError::Invalid(_) => (Effect::Deny, "Correct the spec or the object that it references."),
        InputError::SourceNotReady(_) => (Effect::Delay, "Check the Flux source's own conditions."),
        InputError::SourceFailed(_) => (
            Effect::Delay,
            "Fix this cause, or correct spec.source or its credentials. The operator retries.",
        ),
    };
    Obstacle {
        is_complete: !is_absent,
        event: match error {
            InputError::SourceFailed(_) => Event::None,
            _ => Event::Warning,
        },
        poll: match observed.has_unreadable_outputs {
            true => Poll::Transient,
            false => Poll::Interval,
        },
        ..Obstacle::new(effect, Stops::Task, error.reason(), error.to_string())
            .remedy(Remover::Editor, remedy)
    }
}
