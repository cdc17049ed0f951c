//! Nothing is planned without the source and every input.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::settings::inputs::InputError;

use crate::workspace::{
    observation::{Observation, ObservedSource},
    obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let source = observed.source.as_ref().filter(|_| observed.is_converging());
    let awaits_fetch = source.is_some_and(ObservedSource::awaits_fetch);
    let source_error = source.and_then(|source| source.error.as_ref());

    let obstacle = match (observed.task_inputs(), source_error) {
        (Some(Err(InputError::SourceFailed(message))), _) if awaits_fetch => Obstacle {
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

    let is_absent = matches!(error, InputError::Missing(_) | InputError::MissingFrom { .. });
    let event = match error {
        InputError::SourceFailed(_) => Event::None,
        _ => Event::Warning,
    };
    let poll = if observed.has_unreadable_outputs {
        Poll::Transient
    } else {
        Poll::Interval
    };

    Obstacle {
        is_complete: !is_absent,
        event,
        poll,
        ..Obstacle::new(effect, Stops::Task, error.reason(), error.to_string())
            .remedy(Remover::Editor, remedy)
    }
}
