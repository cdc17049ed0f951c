//! Another writer's state or lock in the replica means that a second tool may be managing the same resources.

use ashlar_api::{Reason, Remover};

use crate::{
    policy::Problem,
    workspace::{
        observation::Observation,
        obstacles::obstacle::{Event, Obstacle, Report, Stops},
    },
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let problem = observed.replica.other_writer.as_ref();
    let problem = problem.filter(|_| observed.is_converging());
    Vec::from_iter(problem.map(|Problem { reason, message }| {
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
            is_complete: true,
            report,
            event: Event::None,
            ..Obstacle::delay(Stops::Apply, *reason, message).remedy(Remover::StateAdmin, remedy)
        }
    }))
}
