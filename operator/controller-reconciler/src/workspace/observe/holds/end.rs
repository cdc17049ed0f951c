//! Shrinks and ends [holds](super) after a plan, an apply or a reconcile request.
//!
//! A held change is removed when it has been applied, or when a complete plan no longer has it. A plan is *complete* if
//! it covers the whole configuration in `Manage` mode, refreshes every object and defers nothing. For example, if the
//! deletions of `a` and `b` are held and a complete plan deletes only `a`, then only the deletion of `a` stays held.
//!
//! The *recent plans* in `status.unappliedPlans` shrink in the same way, because a later rejection of one of them holds
//! the changes that it still lists. A *pattern* is an address that ends in `*`, and stands for all addresses with that
//! prefix.

use ashlar_api::{ChangeSet, PlanKind, Reason, Standing, UnappliedPlan, Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    changes::{
        change_set::{self, MAX_BYTES},
        moves::follow_changes,
    },
    run::{
        result::{Outcome, PlanContents},
        run_state::Run,
    },
};
use jiff::Timestamp;

use super::{backend, begin, losses, recovery};
use crate::policy::merge_progress::MergeProgress;

/// Where a set of changes comes from, which determines how a plan or an apply shrinks it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// A plan of the Workspace itself, or a hold that did not come from a preview.
    Workspace,
    RejectedPreview,
}

/// Updates the holds and the recent plans from `run`, if it has finished.
pub(super) fn merge_result(
    status: &mut WorkspaceStatus,
    run: &Run,
    progress: &MergeProgress,
    now: Timestamp,
) {
    let Some(result) = run.result() else { return };

    match &result.outcome {
        Ok(Outcome::Planned { contents, .. } | Outcome::Rechecked { contents, .. }) => {
            if let Some(contents) = contents {
                planned(status, contents, progress, now);
            }
        }
        Ok(Outcome::Applied { digest, .. }) => {
            backend::end(status);
            applied(status, digest, progress);
        }
        Ok(Outcome::StateEdited { digest, .. }) => applied(status, digest, progress),
        Ok(_) => {}
        // A failed apply has still made some of its changes.
        Err(_) => shrink(status, progress, |changes, _| {
            without_exact(changes, &result.completed)
        }),
    }
}

/// Updates the holds and the recent plans after a plan, which is already in the status.
fn planned(status: &mut WorkspaceStatus, contents: &PlanContents, progress: &MergeProgress, now: Timestamp) {
    let Some(plan) = &status.plan else { return };
    let digest = plan.digest.clone();
    let is_pending = plan.standing == Standing::Pending;
    let changes = change_set::bounded(&contents.changes, MAX_BYTES);

    // An *adopted* state was written by another tool. An empty plan shows that it matches the configuration, so the
    // `StateAdopted` hold ends. This applies in any mode: the adoption is often planned in `PlanOnly` mode, and the
    // later switch to `Manage` does not repeat an empty plan.
    if plan.kind == PlanKind::Apply && !is_pending && contents.is_exhaustive {
        status
            .holds
            .retain(|hold| hold.reason != Reason::StateAdopted.as_str());
    }

    // Remove the output changes from earlier plans, because unrelated plans often change the same outputs. Then update
    // the addresses of moved objects, in those plans and in the holds.
    status.unapplied_plans.retain(|earlier| earlier.digest != digest);
    for earlier in &mut status.unapplied_plans {
        earlier.changes = change_set::essential(&earlier.changes);
        follow_changes(&mut earlier.changes, &contents.moves);
    }
    for hold in &mut status.holds {
        follow_changes(&mut hold.changes, &contents.moves);
    }
    losses::narrow(status, contents);

    // A complete plan ends the holds on the changes that it lacks. The exception is a plan with *lost* objects, which
    // may only seem to be missing because a provider uses the wrong account. Such a plan does not prove that a held
    // change is obsolete.
    if contents.is_exhaustive && contents.is_managing && contents.lost_objects.is_empty() {
        if !is_pending {
            recovery::end(status);
        }
        let planned = change_set::with_implied(&changes);
        shrink(status, progress, |earlier, origin| match origin {
            // Until the merge, every plan of the Workspace lacks the changes of a preview.
            Origin::RejectedPreview => earlier.clone(),
            Origin::Workspace => change_set::essential(&change_set::intersection(earlier, &planned)),
        });
    }

    losses::hold(status, contents, now);
    backend::planned(status, contents, now);
    if is_pending {
        status
            .unapplied_plans
            .insert(0, UnappliedPlan { digest, changes });
    }
}

/// Ends the holds on the changes of the applied plan with this digest.
fn applied(status: &mut WorkspaceStatus, digest: &str, progress: &MergeProgress) {
    let changes = begin::changes_of(status, digest)
        .map(change_set::with_implied)
        .unwrap_or_default();
    let is_whole_plan = status.plan.as_ref().is_some_and(|plan| {
        plan.kind != PlanKind::Operation && !plan.partial && !plan.minimal_refresh && plan.deferred.is_empty()
    });

    status.unapplied_plans.retain(|plan| plan.digest != digest);
    if is_whole_plan {
        recovery::end(status);
    }
    release_tainted(status);

    shrink(status, progress, |held, origin| {
        // A plan without targets has every change that a pattern stands for, so its apply ends the pattern. That is not
        // true for a rejected preview, whose changes may not be merged yet.
        let ends_patterns = is_whole_plan && origin == Origin::Workspace;
        change_set::remainder(held, &changes, ends_patterns)
    });
}

/// Tainting an object requests its replacement, which ends the hold from an earlier edit of that address.
fn release_tainted(status: &mut WorkspaceStatus) {
    let listed = status.plan.iter().flat_map(|plan| &plan.changes);
    for tainted in listed.filter(|change| change.action == "taint") {
        for hold in &mut status.holds {
            if hold.reason == Reason::StateEdited.as_str() {
                hold.changes = change_set::filter(&hold.changes, |_, address| address != tainted.address);
            }
        }
    }
}

/// Removes the `applied` changes from `changes`. Patterns remain, because they can also stand for changes that were not
/// applied.
pub(super) fn without_exact(changes: &ChangeSet, applied: &ChangeSet) -> ChangeSet {
    let is_whole_plan = false;
    change_set::remainder(changes, applied, is_whole_plan)
}

/// Replaces the changes of the holds and of the recent plans with the result of `remaining`.
fn shrink(
    status: &mut WorkspaceStatus,
    progress: &MergeProgress,
    remaining: impl Fn(&ChangeSet, Origin) -> ChangeSet,
) {
    for hold in &mut status.holds {
        // After a recovery, or after another tool has written the backend, any object may have changed. Those holds
        // therefore do not shrink. Neither does the hold of a rejected preview whose merge is still awaited, because
        // the merge can bring its changes.
        if recovery::is_recovery(hold) || backend::is_backend_change(hold) || progress.is_awaited(hold) {
            continue;
        }

        let origin = if hold.is_of_preview() {
            Origin::RejectedPreview
        } else {
            Origin::Workspace
        };
        hold.changes = remaining(&hold.changes, origin);
    }

    for plan in &mut status.unapplied_plans {
        plan.changes = remaining(&plan.changes, Origin::Workspace);
    }
}

/// Ends the holds of cancellations after a new reconcile request, so that the approval policy decides again.
pub(super) fn cancellations(status: &mut WorkspaceStatus, workspace: &Workspace) {
    let requests = begin::reconcile_requests(workspace);
    status.holds.retain(|hold| {
        let has_new_request = requests
            .iter()
            .any(|request| !hold.earlier_requests.contains(request));
        let has_ended = hold.reason == Reason::Cancelled.as_str() && has_new_request;
        !has_ended
    });
}
