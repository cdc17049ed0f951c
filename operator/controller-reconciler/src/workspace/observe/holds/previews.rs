//! The holds of pull requests.
//!
//! The target branch never had the changes of a rejected preview, so a plan that lacks them does not end their hold. The
//! PlanApproval of the rejection exists for as long as the hold does, and would begin it again.

use std::collections::BTreeSet;

use ashlar_api::{
    ApprovalRequirement, ChangeSet, Hold, Reason, Standing, Workspace, WorkspaceStatus, escape_line,
};
use ashlar_controller_model::change_set;
use ashlar_policy::{Review, tally};
use jiff::Timestamp;

use super::begin::{self, pending_changes};
use crate::policy::{
    Admission, authorship,
    merge_progress::MergeProgress,
    pull_requests::{ForeignMerge, MergedRequests},
    rejected_previews::{PreviewDecisions, Rejection},
};

/// The names of the PlanApprovals whose rejections have a hold.
pub(super) fn held_rejections(status: &WorkspaceStatus) -> BTreeSet<String> {
    let previews = status.holds.iter().flat_map(Hold::rejected_previews);
    previews.map(|(_, name)| name.to_owned()).collect()
}

fn is_held(status: &WorkspaceStatus, rejection: &Rejection) -> bool {
    let mut holds = status.holds.iter();
    holds.any(|hold| {
        hold.earlier_requests.contains(&rejection.request) && hold.since.0 >= rejection.review.created
    })
}

fn new_hold(rejection: &Rejection, request: String, changes: &ChangeSet) -> Hold {
    let Review { spec, created, .. } = &rejection.review;
    Hold {
        earlier_requests: vec![request],
        ..begin::new(Reason::ApprovalRejected, Some(&spec.approver), changes, *created)
    }
}

/// Distinguishes the hold on the changes of a pull request's other commits from that of a rejected plan.
fn related_request(request: &str) -> String {
    format!("related:{request}")
}

/// The holds of the rejections that have none yet.
pub(super) fn new_holds(status: &WorkspaceStatus, decisions: &PreviewDecisions) -> Vec<Hold> {
    let rejections = decisions.rejections.iter();
    rejections
        .filter(|rejection| !rejection.is_applied && !is_held(status, rejection))
        .map(|rejection| new_hold(rejection, rejection.request.clone(), &rejection.changes))
        .collect()
}

/// Ends the hold on the changes that were applied after the merge of each of its pull requests.
pub(super) fn release_applied(status: &mut WorkspaceStatus, progress: &MergeProgress) {
    let mut holds = std::mem::take(&mut status.holds);
    for hold in holds.iter_mut().filter(|hold| hold.is_of_preview()) {
        let mut remaining = ChangeSet::new();
        for (name, _) in hold.rejected_previews() {
            let applied = progress.applied_changes(name, status);
            change_set::extend(
                &mut remaining,
                &change_set::remainder(&hold.changes, &applied, false),
            );
        }
        hold.changes = remaining;
    }
    status.holds = holds;
}

/// Removes the holds that were dismissed, and those whose plan was applied or approved by the rejecting user.
///
/// Returns a message for each dismissal.
pub(super) fn end(
    status: &mut WorkspaceStatus,
    workspace: &Workspace,
    admission: &Admission,
    decisions: &PreviewDecisions,
    reviews: &[Review],
    now: Timestamp,
) -> Vec<String> {
    let authors = authorship::authors(workspace, status, &admission.automation_users);
    let requirement: [ApprovalRequirement; 1] = [workspace.spec.approval.require.clone().unwrap_or_default()];
    let (mut dismissed, mut messages) = (Vec::new(), Vec::new());
    for hold in status.holds.iter_mut().filter(|hold| hold.is_of_preview()) {
        let is_by_rejecter = |review: &Review| {
            hold.user == Some(escape_line(&review.spec.approver)) && review.created > hold.since.0
        };
        let digest = hold.digest();
        let dismissals = Vec::from_iter(
            reviews
                .iter()
                .filter(|review| review.spec.digest == digest)
                .cloned(),
        );
        let own = Vec::from_iter(dismissals.iter().filter(|review| is_by_rejecter(review)).cloned());
        let is_met = |reviews, requirement| tally(reviews, requirement, &authors, now).shortfalls.is_empty();
        let mut remaining = hold.changes.clone();
        if is_met(&dismissals, &requirement) || is_met(&own, &[ApprovalRequirement::default()]) {
            remaining.clear();
            dismissed.extend(
                hold.earlier_requests
                    .iter()
                    .map(|request| related_request(request)),
            );
            messages.push(describe_dismissal(hold, &dismissals));
        }
        // A plan that was previewed for the rejected commit has every change that the patterns stand for.
        let is_complete = |digest: &String| status.last_applied_plan.as_ref() == Some(digest);
        let is_fulfilled = |request: &String| {
            let mut rejections = decisions.rejections.iter();
            rejections.any(|other| {
                other.request == *request && other.is_applied && other.digests.iter().any(is_complete)
            })
        };
        if hold.earlier_requests.iter().all(is_fulfilled) {
            remaining.clear();
        }
        // Another preview can make a different change to the same object, and may never be merged.
        let is_withdrawn = decisions.rejections.iter().any(|rejection| {
            hold.earlier_requests == [&*rejection.request]
                && decisions.approvals.iter().any(|(approval, _)| {
                    is_by_rejecter(approval) && approval.spec.digest == rejection.review.spec.digest
                })
        });
        if is_withdrawn {
            remaining.clear();
        }
        hold.changes = remaining;
    }
    // A dismissal also ends the hold on the related changes.
    status.holds.retain(|hold| {
        let mut requests = hold.earlier_requests.iter();
        !hold.changes.is_empty() && !requests.any(|request| dismissed.contains(request))
    });
    messages
}

fn describe_dismissal(hold: &Hold, dismissals: &[Review]) -> String {
    let counted = dismissals.iter().filter(|review| review.unverified.is_none());
    let users = BTreeSet::from_iter(counted.map(|review| &*review.spec.approver));
    let requests = BTreeSet::from_iter(hold.rejected_previews().map(|(name, _)| name));
    escape_line(&format!(
        "The rejection by {:.100} on PullRequest {:.300} was dismissed by {:.300}.",
        hold.user.as_deref().unwrap_or("several users"),
        Vec::from_iter(requests).join(", "),
        Vec::from_iter(users).join(", ")
    ))
}

/// A pattern does not show which changes its preview has.
fn lists(changes: &ChangeSet, action: &str, address: &str) -> bool {
    !address.ends_with('*')
        && changes
            .get(action)
            .is_some_and(|addresses| addresses.contains(address))
}

/// Holds the changes of the pending plan that come from another preview of a rejected pull request, such as a later push.
///
/// `planned` has the plan's changes, including the implied ones.
pub(super) fn hold_related(status: &mut WorkspaceStatus, planned: &ChangeSet, decisions: &PreviewDecisions) {
    for rejection in &decisions.rejections {
        if !is_held(status, rejection) {
            continue;
        }
        let Review { spec, created, .. } = &rejection.review;
        let is_rejected = change_set::includes(&rejection.changes);
        let is_approved = |action: &str, address: &str| {
            decisions.approvals.iter().any(|(approval, changes)| {
                approval.spec.approver == spec.approver
                    && approval.spec.pull_request == spec.pull_request
                    && approval.created > *created
                    && lists(changes, action, address)
            })
        };
        let changes = change_set::filter(&rejection.related(planned), |action, address| {
            !is_rejected(action, address) && !is_approved(action, address)
        });
        begin::add(
            status,
            new_hold(rejection, related_request(&rejection.request), &changes),
        );
    }
}

/// Holds the deletions that no preview showed, if a pull request was merged with a success for another target branch.
pub(super) fn hold_unpreviewed(status: &mut WorkspaceStatus, merged: &MergedRequests, now: Timestamp) {
    // The Workspace can plan a merge before its PullRequest records it.
    if let Some(plan) = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing == Standing::Pending)
    {
        let holds = status.holds.iter_mut();
        for hold in holds.filter(|hold| hold.reason == Reason::DeletionNotPreviewed.as_str()) {
            hold.changes = merged.unpreviewed_deletions(&plan.digest, &hold.changes);
        }
    }
    if let (ForeignMerge::Found, Some(plan), Some(changes)) =
        (&merged.foreign_merge, &status.plan, pending_changes(status))
    {
        let deletions = merged.unpreviewed_deletions(&plan.digest, changes);
        begin::add(
            status,
            begin::new(Reason::DeletionNotPreviewed, None, &deletions, now),
        );
    }
}
