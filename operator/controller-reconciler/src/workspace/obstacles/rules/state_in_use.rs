//! A destroy needs approval if another Workspace may still want the resources, but can neither take them over
//! nor delay it.

use ashlar_api::{PlanKind, Reason};
use ashlar_controller_model::reporting::message::join_truncated;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, Poll},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let destroys = observed.task() == Task::Converge(PlanKind::Destroy) && observed.has_pending_destroy();
    if !destroys || !observed.has_safeguards() {
        return Vec::new();
    }

    let shared_state = in_use_by(
        &observed.state_sharers,
        "The plan destroys the resources of a state that these Workspaces also name",
        handover_advice(observed),
    );
    let handed_over = in_use_by(
        &observed.handed_over_dependents,
        "The plan destroys resources that these handed-over states may use",
        "To wait for those dependents, create their Workspaces, and adopt any state that has left its \
         namespace.",
    );
    let unshared = in_use_by(
        &observed.unshared_dependents,
        "The plan destroys resources that may be in use in these namespaces, which spec.outputs.shareWith no \
         longer lists",
        "To wait for the dependents there, list the namespaces again.",
    );

    [shared_state, handed_over, unshared]
        .into_iter()
        .flatten()
        .collect()
}

/// Returns `None` without any `names`.
fn in_use_by(names: &[String], cause: &str, advice: &str) -> Option<Obstacle> {
    if names.is_empty() {
        return None;
    }

    let message = format!("{cause}: {}.", join_truncated(names, ", ", 400));
    Some(Obstacle {
        // A Workspace in another namespace or shard triggers no event.
        poll: Poll::Retry,
        ..Obstacle::needs_approval(Reason::StateInUse, message, advice)
    })
}

fn handover_advice(observed: &Observation) -> &'static str {
    if observed.deleting {
        "To hand the state over and destroy nothing, set spec.mode of the new Workspace to Manage, and fix \
         it if it is invalid. To continue the destroy, delete those Workspaces or approve it."
    } else {
        "To hand the state over and destroy nothing, set spec.mode of the new Workspace to Manage, and then \
         delete this one. To continue the destroy, delete those Workspaces or approve it."
    }
}
