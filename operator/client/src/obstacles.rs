//! Reads the *obstacles* that the operator publishes: the reasons why a plan is denied, needs approval or must wait.
//! The plugin and the console do not judge a plan themselves. Pure.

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

/// Explains why the user's approval would count towards none of the obstacles' approval requirements, and who can
/// approve instead. Returns `None` if the approval would count, or if there is no requirement.
pub fn why_ignored(obstacles: &[Obstacle], user: &UserInfo) -> Option<String> {
    let requirements = obstacles
        .iter()
        .filter_map(|obstacle| obstacle.approvals.as_ref());

    // The approval counts if any requirement has no objection. Collecting into an `Option` gives `None` in that case.
    let objections: Option<Vec<_>> = requirements.map(|progress| objection(progress, user)).collect();
    objections?.into_iter().next()
}

/// Why the user's approval would not count towards this requirement.
fn objection(progress: &ApprovalProgress, user: &UserInfo) -> Option<String> {
    let mut groups = user.groups.iter().flatten();
    let is_eligible = progress.groups.is_empty() || groups.any(|group| progress.groups.contains(group));
    let is_author = user
        .username
        .as_ref()
        .is_some_and(|name| progress.excluded_users.contains(name));
    let others = if progress.groups.is_empty() {
        "Another approver".to_owned()
    } else {
        format!("A member of the group {}", progress.groups.join(" or "))
    };

    if is_author {
        Some(format!(
            "Your approval would not count, because you are an author of the change. {others} who is not an author must approve."
        ))
    } else if !is_eligible {
        Some(format!("Your approval would not count. {others} must approve."))
    } else {
        None
    }
}
