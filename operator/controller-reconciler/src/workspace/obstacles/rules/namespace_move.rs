//! A deleted Workspace in a terminating namespace waits until its state has been moved to the operator's namespace.
//!
//! Kubernetes deletes the Secrets of a terminating namespace, so the state is safe only after that move.

use ashlar_api::{Reason, Remover};

use crate::workspace::{
    observation::Observation,
    obstacles::obstacle::{Obstacle, Poll, Stops},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    if !observed.state.awaits_move {
        return Vec::new();
    }

    let message = "The namespace is being deleted. Waiting until the state is unlocked and moved to the \
                   operator's namespace.";
    let remedy = format!(
        "If a command that has ended left a lock, find its ID with `kubectl get leases -n {}`. Release it \
         with the CLI command ashlar force-unlock, which also needs the namespace and suffix of the state.",
        observed.key.namespace
    );
    vec![Obstacle {
        poll: Poll::Transient,
        ..Obstacle::delay(Stops::Everything, Reason::Unreadable, message).remedy(Remover::Operator, remedy)
    }]
}
