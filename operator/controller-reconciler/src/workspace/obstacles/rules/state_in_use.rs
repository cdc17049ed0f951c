//! A destroy needs approval if another Workspace may still need its resources, and the destroy does not wait for that
//! Workspace.
//!
//! Ordinarily, two mechanisms protect other Workspaces. A destroy waits for its dependents (the rule `dependencies`).
//! And if another Workspace in `Manage` mode names the same state, a deleted Workspace leaves the state to it. This
//! rule covers the cases in which neither mechanism applies:
//!
//! - Another Workspace names the same state, but does not take it over.
//! - A dependent was deleted with `kubectl ashlar handover`, which keeps its resources and its state for a future
//!   Workspace. That Workspace may never come.
//! - A dependent is in a namespace that `spec.outputs.shareWith` no longer lists. Such a tenant must not be able to
//!   delay the destroy.
//!
//! Like other safeguards, `spec.approval.safeguards` can disable this rule.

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

/// An obstacle that needs approval and lists `names`. Returns `None` if `names` is empty.
fn in_use_by(names: &[String], cause: &str, advice: &str) -> Option<Obstacle> {
    if names.is_empty() {
        return None;
    }

    let message = format!("{cause}: {}.", join_truncated(names, ", ", 400));
    Some(Obstacle {
        // A change to a Workspace in another namespace or shard triggers no reconcile of this one, so poll.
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
