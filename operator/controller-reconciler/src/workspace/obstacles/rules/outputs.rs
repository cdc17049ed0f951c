//! A Workspace is not ready, and its dependents wait, until its outputs are written.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::{Observation, OutputsCause, OutputsFailure},
    obstacles::obstacle::{Obstacle, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    match &observed.outputs_error {
        Some(failure) if observed.is_converging() => vec![of_failure(failure)],
        _ => Vec::new(),
    }
}

fn of_failure(OutputsFailure { message, cause }: &OutputsFailure) -> Obstacle {
    let obstacle = Obstacle::transient(Stops::Readiness, Reason::OutputsFailed, message);
    let remedy = match cause {
        OutputsCause::Request => return obstacle,
        OutputsCause::Spec => {
            return obstacle.remedy(
                Remover::Editor,
                "Correct the spec or the object that it references.",
            );
        }
        OutputsCause::Forbidden(None) => {
            "An administrator must permit the write, in the RBAC rules, quota or policy that rejected it."
                .to_owned()
        }
        // The remedy has no command, because one without the earlier options would revoke their permissions.
        OutputsCause::Forbidden(Some(option)) => format!(
            "An administrator must permit the write. If the ServiceAccount comes from kubectl ashlar onboard, repeat that \
             command with {option}, and apply its output. A sync that waits for this Workspace must be terminated first."
        ),
    };
    Obstacle {
        is_complete: false,
        ..obstacle.remedy(Remover::Administrator, remedy)
    }
}
