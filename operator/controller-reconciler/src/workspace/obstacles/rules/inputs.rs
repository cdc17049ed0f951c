//! Reports a source or an input that is missing, invalid or not fetched. Nothing is planned without all of them.
//!
//! An *input* is anything that `resolve` reads for a plan, such as a variable from a Secret or the output of a
//! dependency. If the request for a Secret or ConfigMap itself fails, the rule `unreadable` reports that instead.
//!
//! This rule returns at most one obstacle:
//!
//! - If the wanted revision is not fetched yet, and no fetch of it has failed, the obstacle reports ordinary progress.
//! - If the next plan lacks its files or an input for another reason, the error stops plans and applies, but no fetch.
//! - If the next plan has everything, but the source has an error such as a failed poll, the error stops nothing.

use ashlar_api::{ObstacleEffect as Effect, Reason, Remover};
use ashlar_controller_model::settings::inputs::InputError;

use crate::workspace::{
    observation::{Observation, ObservedSource},
    obstacles::obstacle::{Event, Obstacle, Poll, Report, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    // A Workspace is *converging* while it does its ordinary work of planning and applying. The progress of the source
    // matters only then, and not for other work such as an Operation.
    let source = observed.source.as_ref().filter(|_| observed.is_converging());
    let awaits_fetch = source.is_some_and(ObservedSource::awaits_fetch);
    let source_error = source.and_then(|source| source.error.as_ref());

    // `task_inputs` is the input digest of the next plan, or the error that prevents that plan. It is `None` if no plan
    // is needed, or if the inputs were not read.
    let obstacle = match (observed.task_inputs(), source_error) {
        // Despite its name, `SourceFailed` also stands for a revision that no fetch has tried yet. That case is
        // reported as progress.
        (Some(Err(InputError::SourceFailed(message))), _) if awaits_fetch => Obstacle {
            report: Report::Progressing,
            event: Event::None,
            ..Obstacle::delay(Stops::Task, Reason::Fetching, message)
                .remedy(Remover::Operator, "Wait for the fetch.")
        },
        (Some(Err(error)), _) => of_error(observed, error),
        // The last fetched revision can still be planned, so this obstacle only reports that newer revisions are not
        // being fetched. A Workspace that is being deleted needs no newer revision, and gets no obstacle.
        (Some(Ok(_)), Some(error)) if !observed.deleting => Obstacle {
            stops: Stops::Nothing,
            ..of_error(observed, error)
        },
        _ => return Vec::new(),
    };
    vec![obstacle]
}

/// The obstacle for an input error. An invalid input is a denial, because a user must correct it. Any other error is a
/// delay.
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

    // The message of a missing input can be as short as "Secret X does not exist", so the condition appends the remedy.
    // The other messages are shown alone; see `Obstacle::is_complete`.
    let is_absent = matches!(error, InputError::Missing(_) | InputError::MissingFrom { .. });
    // A fetch that fails publishes its own event.
    let event = match error {
        InputError::SourceFailed(_) => Event::None,
        _ => Event::Warning,
    };
    // No watch reports a corrected permission, so unreadable outputs of a dependency are retried early.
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
