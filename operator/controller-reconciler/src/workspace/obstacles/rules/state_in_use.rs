//! A destroy needs approval if another Workspace may still want the resources, but can neither take them over nor delay it.

use ashlar_api::{PlanKind, Reason, Safeguards};
use ashlar_controller_model::message::join_truncated;

use crate::workspace::{
    observation::{Observation, task::Task},
    obstacles::obstacle::{Obstacle, Poll},
};

pub(super) fn find(observed: &Observation) -> Vec<Obstacle> {
    let has_safeguards = observed.approval.safeguards.unwrap_or_default() == Safeguards::Enabled;
    let destroys = observed.task() == Task::Converge(PlanKind::Destroy)
        && observed
            .pending_plan()
            .is_some_and(|plan| plan.kind == PlanKind::Destroy);
    if !has_safeguards || !destroys {
        return Vec::new();
    }
    let handover = match observed.deleting {
        true => {
            "To hand the state over and destroy nothing, set spec.mode of the new Workspace to Manage, and fix it if it is \
             invalid. To continue the destroy, delete those Workspaces or approve it."
        }
        false => {
            "To hand the state over and destroy nothing, set spec.mode of the new Workspace to Manage, and then delete this \
             one. To continue the destroy, delete those Workspaces or approve it."
        }
    };
    let causes = [
        (
            &observed.state_sharers,
            "The plan destroys the resources of a state that these Workspaces also name",
            handover,
        ),
        (
            &observed.handed_over_dependents,
            "The plan destroys resources that these handed-over states may use",
            "To wait for those dependents, create their Workspaces, and adopt any state that has left its namespace.",
        ),
        (
            &observed.unshared_dependents,
            "The plan destroys resources that may be in use in these namespaces, which spec.outputs.shareWith no longer lists",
            "To wait for the dependents there, list the namespaces again.",
        ),
    ];
    let found = causes.into_iter().filter(|(names, ..)| !names.is_empty());
    Vec::from_iter(found.map(|(names, cause, advice)| {
        let message = format!("{cause}: {}.", join_truncated(names, ", ", 400));
        Obstacle {
            // A Workspace in another namespace or shard triggers no event.
            poll: Poll::Retry,
            ..Obstacle::needs_approval(Reason::StateInUse, message, advice)
        }
    }))
}
