//! The [holds](super) that come from pull requests. A *hold* lists changes that need approval in any later plan. Most
//! holds in this module begin when a user rejects a preview.
//!
//! # The hold of a rejected preview
//!
//! An ordinary hold ends when a plan lacks its changes. This hold must not end that way, because the Workspace's plans
//! lack those changes until the merge. It ends in one of these ways instead:
//!
//! - The changes are applied.
//! - The rejecting user approves the same preview.
//! - Users *dismiss* the hold, with PlanApprovals that name the digest of the hold instead of the digest of a plan.
//!
//! The hold has one entry in `earlierRequests` for each rejection. In the code, `request` means such an entry, not a
//! pull request. An entry contains the names of the PullRequest and of the rejecting PlanApproval.
//!
//! When the hold ends, the rejecting PlanApproval is deleted, because it would otherwise begin the hold again.
//!
//! # Other holds
//!
//! - A *related* hold has the changes of a rejected pull request's other commits, so that a later push does not escape
//!   the rejection.
//! - A `DeletionNotPreviewed` hold has the deletions of a merge that no preview showed.

use std::collections::BTreeSet;

use ashlar_api::{
    ApprovalRequirement, ChangeSet, Hold, Reason, Standing, Workspace, WorkspaceStatus, escape_line,
};
use ashlar_controller_model::changes::change_set;
use ashlar_policy::Review;
use jiff::Timestamp;

use super::{
    begin::{self, pending_changes},
    end::without_exact,
};
use crate::policy::{
    Admission,
    authorship::{self, Authorship},
    merge_progress::MergeProgress,
    pull_requests::{ForeignMerge, MergedRequests},
    rejected_previews::{PreviewDecisions, Rejection},
};

/// The names of the PlanApprovals whose rejections have a hold.
pub(super) fn held_rejections(status: &WorkspaceStatus) -> BTreeSet<String> {
    let previews = status.holds.iter().flat_map(Hold::rejected_previews);
    previews.map(|(_, name)| name.to_owned()).collect()
}

/// Whether a hold lists the rejection. A hold that is older than the PlanApproval does not count.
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

/// The entry in `earlierRequests` of the related hold that belongs to the rejection `request`. The prefix distinguishes
/// a related hold from the hold of a rejected plan.
fn related_request(request: &str) -> String {
    format!("related:{request}")
}

/// Creates a hold for each rejection that has none yet, unless the Workspace has already applied the merge.
pub(super) fn new_holds(status: &WorkspaceStatus, decisions: &PreviewDecisions) -> Vec<Hold> {
    let rejections = decisions.rejections.iter();
    rejections
        .filter(|rejection| !rejection.is_applied && !is_held(status, rejection))
        .map(|rejection| new_hold(rejection, rejection.request.clone(), &rejection.changes))
        .collect()
}

/// Shrinks the hold of each rejected preview to the changes that have not been applied since the merge.
///
/// A hold can cover several pull requests. It retains a change that is still unapplied for any of them, so the result
/// is the union of their unapplied changes.
pub(super) fn release_applied(status: &mut WorkspaceStatus, progress: &MergeProgress) {
    let mut holds = std::mem::take(&mut status.holds);
    for hold in holds.iter_mut().filter(|hold| hold.is_of_preview()) {
        let mut remaining = ChangeSet::new();
        for (name, _) in hold.rejected_previews() {
            let applied = progress.applied_changes(name, status);
            // Only an exact address counts as applied. A pattern, which ends in `*`, can stand for further changes.
            let unapplied = without_exact(&hold.changes, &applied);
            change_set::extend(&mut remaining, &unapplied);
        }
        hold.changes = remaining;
    }
    status.holds = holds;
}

/// Removes the hold of a rejected preview if it was dismissed, if the previewed plan was applied, or if the rejecting
/// user has since approved that preview.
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
    let authorship = authorship::of_own_plan(workspace, status, &admission.automation_users);
    let requirement = [workspace.spec.approval.require.clone().unwrap_or_default()];
    let last_applied = status.last_applied_plan.as_ref();

    let mut dismissed_related = Vec::new();
    let mut messages = Vec::new();
    for hold in status.holds.iter_mut().filter(|hold| hold.is_of_preview()) {
        let digest = hold.digest();
        let dismissals: Vec<_> = reviews
            .iter()
            .filter(|review| review.spec.digest == digest)
            .cloned()
            .collect();

        let was_dismissed = is_dismissed(hold, &dismissals, &requirement, &authorship, now);
        if was_dismissed {
            let requests = hold.earlier_requests.iter();
            dismissed_related.extend(requests.map(|request| related_request(request)));
            messages.push(describe_dismissal(hold, &dismissals));
        }
        if was_dismissed || is_fully_applied(hold, decisions, last_applied) || is_withdrawn(hold, decisions) {
            // This ends the hold, because `retain` below removes every hold without changes.
            hold.changes.clear();
        }
    }

    // Remove the empty holds, and the related holds of the dismissed rejections.
    status.holds.retain(|hold| {
        let is_related_to_dismissed = hold
            .earlier_requests
            .iter()
            .any(|request| dismissed_related.contains(request));
        !hold.changes.is_empty() && !is_related_to_dismissed
    });
    messages
}

/// Whether the `dismissals` meet the Workspace's requirement, or include one by the rejecting user.
fn is_dismissed(
    hold: &Hold,
    dismissals: &[Review],
    requirement: &[ApprovalRequirement],
    authorship: &Authorship,
    now: Timestamp,
) -> bool {
    let is_met = |reviews: &[Review], requirement: &[ApprovalRequirement]| {
        authorship.tally(reviews, requirement, now).shortfalls.is_empty()
    };
    let by_rejecter: Vec<_> = dismissals
        .iter()
        .filter(|review| is_later_by_rejecter(hold, review))
        .cloned()
        .collect();

    is_met(dismissals, requirement) || is_met(&by_rejecter, &[ApprovalRequirement::default()])
}

fn is_later_by_rejecter(hold: &Hold, review: &Review) -> bool {
    hold.user == Some(escape_line(&review.spec.approver)) && review.created > hold.since.0
}

/// Whether, for each rejection of the hold, the last applied plan has the digest of a preview of the rejected commit.
///
/// A hold can contain *patterns*, which are addresses that end in `*`. `release_applied` never removes a pattern,
/// because it can stand for further changes. An apply of the previewed plan itself has made all of those changes.
fn is_fully_applied(hold: &Hold, decisions: &PreviewDecisions, last_applied: Option<&String>) -> bool {
    let is_applied = |rejection: &Rejection| {
        rejection.is_applied && last_applied.is_some_and(|digest| rejection.digests.contains(digest))
    };

    hold.earlier_requests.iter().all(|request| {
        decisions
            .rejections
            .iter()
            .any(|rejection| rejection.request == *request && is_applied(rejection))
    })
}

/// Whether the hold has only one rejection, and the rejecting user has since approved the same preview.
///
/// The approval of another preview does not count. It can make a different change to the same object, and may
/// never be merged.
fn is_withdrawn(hold: &Hold, decisions: &PreviewDecisions) -> bool {
    let is_approved = |rejection: &Rejection| {
        decisions.approvals.iter().any(|(approval, _)| {
            is_later_by_rejecter(hold, approval) && approval.spec.digest == rejection.review.spec.digest
        })
    };

    decisions
        .rejections
        .iter()
        .any(|rejection| hold.earlier_requests == [&*rejection.request] && is_approved(rejection))
}

fn describe_dismissal(hold: &Hold, dismissals: &[Review]) -> String {
    let counted = dismissals.iter().filter(|review| review.unverified.is_none());
    let users = join_distinct(counted.map(|review| &*review.spec.approver));
    let pull_requests = join_distinct(hold.rejected_previews().map(|(pull_request, _)| pull_request));
    let rejecter = hold.user.as_deref().unwrap_or("several users");

    escape_line(&format!(
        "The rejection by {rejecter:.100} on PullRequest {pull_requests:.300} was dismissed by {users:.300}."
    ))
}

fn join_distinct<'a>(names: impl Iterator<Item = &'a str>) -> String {
    let distinct: BTreeSet<_> = names.collect();
    distinct.into_iter().collect::<Vec<_>>().join(", ")
}

/// Whether `changes` name exactly this change. A pattern never counts, because it can also match changes that the
/// approved preview did not have.
fn lists(changes: &ChangeSet, action: &str, address: &str) -> bool {
    !address.ends_with('*')
        && changes
            .get(action)
            .is_some_and(|addresses| addresses.contains(address))
}

/// Adds a related hold for each held rejection. It has the pending plan's changes that come from other commits of the
/// rejected pull request, such as a later push. It omits the changes that the rejection itself covers, and those that
/// the rejecting user has since approved.
///
/// `planned` has the plan's changes, including the update that each creation implies.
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
        let hold = new_hold(rejection, related_request(&rejection.request), &changes);
        begin::add(status, hold);
    }
}

/// Holds the pending plan's deletions that no preview showed, if the plan follows a *foreign merge*. In a foreign
/// merge, the pull request had received its successful commit status for another target branch.
pub(super) fn hold_unpreviewed(status: &mut WorkspaceStatus, merged: &MergedRequests, now: Timestamp) {
    let Some(plan) = &status.plan else { return };

    // The Workspace can plan a merge before its PullRequest records it, so a later preview narrows the hold.
    if plan.standing == Standing::Pending {
        let holds = status.holds.iter_mut();
        for hold in holds.filter(|hold| hold.reason == Reason::DeletionNotPreviewed.as_str()) {
            hold.changes = merged.unpreviewed_deletions(&plan.digest, &hold.changes);
        }
    }

    if matches!(merged.foreign_merge, ForeignMerge::Found)
        && let Some(changes) = pending_changes(status)
    {
        let deletions = merged.unpreviewed_deletions(&plan.digest, changes);
        let hold = begin::new(Reason::DeletionNotPreviewed, None, &deletions, now);
        begin::add(status, hold);
    }
}
