//! Reads the obstacles that the operator publishes. A front end has no rules of its own. Pure.

pub use ashlar_api::approval_progress as progress;
use ashlar_api::{ApprovalProgress, Obstacle, Workspace};
use ashlar_status::StatusView;
use k8s_openapi::{api::authentication::v1::UserInfo, apimachinery::pkg::apis::meta::v1::Condition};

/// The Workspace's obstacles, or none if its status describes an earlier spec.
pub fn current(workspace: &Workspace) -> &[Obstacle] {
    StatusView::of(workspace).current_obstacles()
}

/// The `Applied` condition, if the last apply failed. It remains until an apply succeeds or a plan is empty.
pub fn failed_apply(workspace: &Workspace) -> Option<&Condition> {
    StatusView::of(workspace).failed_apply()
}

/// Explains why the user's approval would meet none of the open requirements, and who can approve.
pub fn why_ignored(obstacles: &[Obstacle], user: &UserInfo) -> Option<String> {
    let groups = user.groups.as_deref().unwrap_or_default();
    let objection = |progress: &ApprovalProgress| {
        let is_member = groups.iter().any(|group| progress.groups.contains(group));
        let is_author = user
            .username
            .iter()
            .any(|name| progress.excluded_users.contains(name));
        let others = match progress.groups.is_empty() {
            true => "Another approver".to_owned(),
            false => format!("A member of the group {}", progress.groups.join(" or ")),
        };
        if is_author {
            Some(format!(
                "Your approval would not count, because you are an author of the change. {others} who is not an author must approve."
            ))
        } else {
            (!progress.groups.is_empty() && !is_member)
                .then(|| format!("Your approval would not count. {others} must approve."))
        }
    };
    let requirements = obstacles
        .iter()
        .filter_map(|obstacle| obstacle.approvals.as_ref());
    let objections: Option<Vec<_>> = requirements.map(objection).collect();
    objections?.into_iter().next()
}
