//! The approvals and rejections of a plan so far. Pure.

use std::collections::BTreeMap;

use ashlar_api::{ApprovalDecision, ApprovalStatus, PlanApproval};
use jiff::Timestamp;
use kube::ResourceExt;

pub(super) struct Decision {
    pub(super) user: String,
    pub(super) is_approval: bool,
    pub(super) time: Option<Timestamp>,
    pub(super) comment: Option<String>,
    /// Why it does not count.
    pub(super) obstacle: Option<String>,
    object: String,
}

/// Each user's latest decision. `status` is the operator's verdict, if this is the Workspace's latest plan.
pub(super) fn of(digest: &str, objects: &[PlanApproval], status: Option<&ApprovalStatus>) -> Vec<Decision> {
    let mut objects = Vec::from_iter(objects.iter().filter(|object| object.spec.digest == digest));
    objects.sort_by_key(|object| object.creation_timestamp());
    let decisions = objects.into_iter().map(|object| Decision {
        user: object.spec.approver.clone(),
        is_approval: object.spec.decision == ApprovalDecision::Approve,
        time: object.creation_timestamp().map(|time| time.0),
        comment: object.spec.comment.clone(),
        obstacle: status.map(|_| "the operator has not processed it yet".to_owned()),
        object: object.name_any(),
    });
    let mut by_user = BTreeMap::from_iter(decisions.map(|decision| (decision.user.clone(), decision)));
    let Some(status) = status else {
        return by_user.into_values().collect();
    };
    for (users, is_approval) in [(&status.approvers, true), (&status.rejected_by, false)] {
        for user in users {
            let recorded = by_user
                .remove(&user.username)
                .filter(|recorded| recorded.object == user.plan_approval);
            let decision = Decision {
                user: user.username.clone(),
                is_approval,
                time: Some(user.time.0),
                comment: recorded
                    .and_then(|recorded| recorded.comment)
                    .or(user.comment.clone()),
                obstacle: None,
                object: user.plan_approval.clone(),
            };
            by_user.insert(user.username.clone(), decision);
        }
    }
    for ignored in &status.ignored {
        let decision = by_user
            .entry(ignored.username.clone())
            .or_insert_with(|| Decision {
                user: ignored.username.clone(),
                is_approval: true,
                time: None,
                comment: None,
                obstacle: None,
                object: ignored.plan_approval.clone(),
            });
        if decision.object == ignored.plan_approval {
            decision.obstacle = Some(ignored.message.trim_end_matches('.').to_owned());
        }
    }
    by_user.into_values().collect()
}

/// The approval of a preview that does not count, because the plan after the merge differs.
pub(super) fn outdated_preview<'a>(
    digest: &str,
    objects: &'a [PlanApproval],
    status: Option<&ApprovalStatus>,
) -> Option<&'a PlanApproval> {
    let is_ignored = |object: &&PlanApproval| {
        status
            .iter()
            .flat_map(|status| &status.ignored)
            .any(|ignored| ignored.plan_approval == object.name_any())
    };
    objects
        .iter()
        .filter(is_ignored)
        .find(|object| object.spec.pull_request.is_some() && object.spec.digest != digest)
}
