//! Creates [holds](super): the changes that need approval in every later plan.
//!
//! This module creates the holds of rejected plans and of cancelled runs. It finds the changes of a plan in
//! `status.unappliedPlans`, which lists the *recent plans*. The other modules of `holds` create their holds with `new`,
//! `of_everything` and `add`.

use ashlar_api::{
    ApprovalDecision, ChangeSet, FLUX_REQUESTED_AT, Hold, REQUESTED_AT, Reason, Standing, UnappliedPlan,
    Workspace, WorkspaceStatus, escape_line,
};
use ashlar_controller_model::{
    changes::change_set::{self, ACTIONS},
    reporting::time::status_time,
};
use ashlar_policy::{Authors, Review, tally};
use jiff::Timestamp;
use kube::ResourceExt;
use sha2::{Digest, Sha256};

use super::limit;
use crate::policy::pending_plan::PendingPlan;

/// What a `Cancel` Operation stops.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Stopped {
    /// The apply of the pending plan.
    Apply,
    /// A plan whose changes are not known yet.
    Plan,
    /// A periodic check, or a run of another Operation. Neither leads to a change that the user has asked to
    /// stop.
    Other,
}

/// A hold on `changes`. It leaves out the outputs, unless nothing else changes.
pub(super) fn new(reason: Reason, user: Option<&str>, changes: &ChangeSet, now: Timestamp) -> Hold {
    Hold {
        reason: reason.as_str().to_owned(),
        user: user.map(escape_line),
        since: status_time(now),
        changes: change_set::essential(changes),
        earlier_requests: Vec::new(),
    }
}

/// A hold on every change, including those of outputs.
pub(super) fn of_everything(reason: Reason, user: Option<&str>, now: Timestamp) -> Hold {
    Hold {
        changes: change_set::all(&ACTIONS),
        ..new(reason, user, &ChangeSet::new(), now)
    }
}

/// Adds the changes that are not already held for the same reason.
pub(super) fn add(status: &mut WorkspaceStatus, mut hold: Hold) {
    for other in &status.holds {
        if other.reason == hold.reason && other.earlier_requests == hold.earlier_requests {
            let is_held = change_set::includes(&other.changes);
            hold.changes = change_set::filter(&hold.changes, |action, address| !is_held(action, address));
        }
    }

    if !hold.changes.is_empty() {
        status.holds.push(hold);
    }
}

/// The changes of the recent plan with this digest.
pub(super) fn changes_of<'a>(status: &'a WorkspaceStatus, digest: &str) -> Option<&'a ChangeSet> {
    let plan = status.unapplied_plans.iter().find(|plan| plan.digest == digest)?;
    Some(&plan.changes)
}

pub(crate) fn pending_changes(status: &WorkspaceStatus) -> Option<&ChangeSet> {
    PendingPlan::of(status)?.changes
}

/// The hold of the plan with this digest, if a user has rejected it.
pub(super) fn of_rejected_plan(
    digest: &str,
    changes: &ChangeSet,
    reviews: &[Review],
    now: Timestamp,
) -> Option<Hold> {
    // Ignore the rejections of a pull request's preview, even if the preview has this digest: `previews` creates their
    // holds. The approval of a preview still counts, and can replace the same user's earlier rejection.
    let is_counted = |review: &&Review| {
        let is_of_preview = review.spec.pull_request.is_some();
        review.spec.digest == digest && (!is_of_preview || review.spec.decision == ApprovalDecision::Approve)
    };
    let own: Vec<Review> = reviews.iter().filter(is_counted).cloned().collect();

    let counted = tally(&own, &[], &Authors::default(), now);
    let rejection = counted.rejected_by.into_iter().next()?;
    Some(Hold {
        user: Some(rejection.username),
        ..new(Reason::ApprovalRejected, None, changes, rejection.time.0)
    })
}

/// Holds the changes of the recent plans that a user has rejected.
pub(super) fn rejections(status: &mut WorkspaceStatus, reviews: &[Review], now: Timestamp) {
    let plans = status.unapplied_plans.iter();
    let holds = plans
        .filter_map(|plan| of_rejected_plan(&plan.digest, &plan.changes, reviews, now))
        .collect();
    add_rejections(status, holds);
}

/// Adds the holds of rejections. If a change is already held, the time of its hold moves to the new rejection.
pub(super) fn add_rejections(status: &mut WorkspaceStatus, holds: Vec<Hold>) {
    for hold in holds {
        // Approvals from before the latest rejection do not count. Moving `since` forward also invalidates those that
        // were given between the two rejections.
        for earlier in &mut status.holds {
            if earlier.reason == hold.reason
                && earlier.since.0 < hold.since.0
                && !change_set::intersection(&earlier.changes, &hold.changes).is_empty()
            {
                earlier.since = hold.since.clone();
            }
        }

        add(status, hold);
    }
}

/// Creates a hold on the changes that the cancelled run would have made.
pub(crate) fn cancellation(
    status: &mut WorkspaceStatus,
    workspace: &Workspace,
    stopped: Stopped,
    user: &str,
    now: Timestamp,
) {
    let before = status.holds.clone();
    let changes = match (stopped, &status.plan) {
        (Stopped::Other, _) => ChangeSet::new(),
        (Stopped::Apply, Some(plan)) => changes_of(status, &plan.digest)
            .cloned()
            .unwrap_or_else(|| change_set::of_status(plan)),
        _ => change_set::all(&ACTIONS),
    };

    add(status, cancelled(workspace, Some(user), &changes, now));
    limit::conclude(status, &before);
}

fn cancelled(workspace: &Workspace, user: Option<&str>, changes: &ChangeSet, now: Timestamp) -> Hold {
    Hold {
        earlier_requests: reconcile_requests(workspace),
        ..new(Reason::Cancelled, user, changes, now)
    }
}

/// Hashes the values of the annotations that request a reconcile. The hold of a cancellation stores these hashes, and
/// ends when an annotation gets another value. The hold is also copied to the state, so this comparison still works
/// after a restore from a backup has lost the status.
pub(super) fn reconcile_requests(workspace: &Workspace) -> Vec<String> {
    let values = [REQUESTED_AT, FLUX_REQUESTED_AT]
        .into_iter()
        .filter_map(|key| workspace.annotations().get(key));
    values
        .map(|value| hex::encode(&Sha256::digest(value)[..8]))
        .collect()
}

/// Adds the pending plan to `status.unappliedPlans` if it is missing there, because an earlier release created it. If a
/// user had cancelled the plan's apply, this also creates the hold of that cancellation.
pub(super) fn after_upgrade(status: &mut WorkspaceStatus, workspace: &Workspace, now: Timestamp) {
    let Some(plan) = &status.plan else { return };
    if plan.standing != Standing::Pending || changes_of(status, &plan.digest).is_some() {
        return;
    }

    let digest = plan.digest.clone();
    let changes = change_set::of_status(plan);
    let failure = status.last_failure.as_ref();
    if failure.is_some_and(|failure| failure.reason == Reason::Cancelled.as_str()) {
        add(status, cancelled(workspace, None, &changes, now));
    }

    status
        .unapplied_plans
        .insert(0, UnappliedPlan { digest, changes });
}
