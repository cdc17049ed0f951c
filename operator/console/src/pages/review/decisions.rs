//! The approvals and rejections of a plan so far. Pure.
//!
//! There are two sources. PlanApproval objects show a decision immediately, and the Workspace's status or the Run of
//! the apply shows whether the operator has counted it. The review page lists one merged decision for each user.

use std::collections::BTreeMap;

use ashlar_api::{ApprovalDecision, ApprovalStatus, Approver, IgnoredApproval, PlanApproval};
use jiff::Timestamp;
use kube::ResourceExt;

use super::subject::Subject;

/// Which decisions the operator has counted.
pub(super) struct CountedDecisions<'a> {
    approvers: &'a [Approver],
    rejected_by: &'a [Approver],
    ignored: &'a [IgnoredApproval],
    /// Why a decision that is in none of these lists does not count. Absent if the operator's count is unavailable.
    uncounted_reason: Option<&'static str>,
}

impl<'a> CountedDecisions<'a> {
    /// `subject` is the plan under review. `status` is set only if that is the Workspace's latest plan. Once an apply
    /// has started, the approvers come from the apply's Run instead of `status`.
    pub(super) fn of(subject: &Subject<'a>, status: Option<&'a ApprovalStatus>) -> Self {
        let applied = subject.approval.filter(|_| subject.has_started());
        let approvers = applied
            .map(|approval| &approval.approvers)
            .or(status.map(|status| &status.approvers));
        Self {
            approvers: approvers.map_or(&[], Vec::as_slice),
            rejected_by: status.map_or(&[], |status| &status.rejected_by),
            ignored: status.map_or(&[], |status| &status.ignored),
            uncounted_reason: approvers.map(|_| {
                if subject.has_started() {
                    "Not counted: the apply started without it"
                } else {
                    "Waiting for the operator to count it"
                }
            }),
        }
    }
}

/// One user's approval or rejection.
pub(super) struct Decision {
    pub(super) user: String,
    pub(super) is_approval: bool,
    pub(super) time: Option<Timestamp>,
    pub(super) comment: Option<String>,
    /// Why the decision does not count, or does not count yet or fully. It is a sentence without its period.
    pub(super) obstacle: Option<String>,
    /// The name of the PlanApproval.
    object: String,
}

/// Returns each user's latest decision on the plan. The PlanApprovals in `objects` are the starting point, and the
/// decisions that the operator has counted or ignored then override them.
pub(super) fn of(digest: &str, objects: &[PlanApproval], counted: &CountedDecisions<'_>) -> Vec<Decision> {
    let mut objects: Vec<_> = objects
        .iter()
        .filter(|object| object.spec.digest == digest)
        .collect();
    objects.sort_by_key(|object| object.creation_timestamp());
    let decisions = objects.into_iter().map(|object| Decision {
        user: object.spec.approver.clone(),
        is_approval: object.spec.decision == ApprovalDecision::Approve,
        time: object.creation_timestamp().map(|time| time.0),
        comment: object.spec.comment.clone(),
        obstacle: counted.uncounted_reason.map(str::to_owned),
        object: object.name_any(),
    });
    let mut by_user: BTreeMap<_, _> = decisions
        .map(|decision| (decision.user.clone(), decision))
        .collect();

    // The decisions that the operator has counted replace those above.
    for (users, is_approval) in [(counted.approvers, true), (counted.rejected_by, false)] {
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
                obstacle: user
                    .message
                    .as_ref()
                    .map(|cause| format!("Not counted for every requirement: {cause}")),
                object: user.plan_approval.clone(),
            };
            by_user.insert(user.username.clone(), decision);
        }
    }

    // The status does not say whether an ignored decision approves. Without its PlanApproval, it is shown as an approval.
    for ignored in counted.ignored {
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
            decision.obstacle = Some(format!("Not counted: {}", ignored.message.trim_end_matches('.')));
        }
    }
    by_user.into_values().collect()
}

/// Finds an approval of a preview that the operator ignores, because the plan after the merge has another digest.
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
