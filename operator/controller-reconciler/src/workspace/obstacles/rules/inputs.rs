//! Nothing is planned without the source and every input.

use ashlar_api::{ObstacleEffect as Effect, Remover};
use ashlar_controller_model::inputs::InputError;

use crate::{
    resolve::outputs::UNREADABLE,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Poll, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let Some(Err(error)) = observed.task_inputs() else {
        return Vec::new();
    };
    let is_absent = matches!(error, InputError::Missing(message) if !message.contains(UNREADABLE));
    let (effect, remedy) = match error {
        InputError::Missing(_) if !is_absent => (
            Effect::Delay,
            "Fix this cause. The operator then reads the outputs again.",
        ),
        InputError::Missing(_) => (Effect::Delay, "Add the missing input or correct the reference."),
        InputError::Invalid(_) => (Effect::Deny, "Correct the spec or the object that it references."),
        InputError::SourceNotReady(_) => (Effect::Delay, "Check the Flux source's own conditions."),
        InputError::SourceFailed(_) => (
            Effect::Delay,
            "Check spec.source and its credentials. The operator retries.",
        ),
    };
    vec![Obstacle {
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
    }]
}
