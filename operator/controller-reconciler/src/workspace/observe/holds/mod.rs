//! Holds: what users have decided about changes, independently of the digest of any plan. Pure.
//!
//! A digest identifies one plan, but a user's decision must also apply to later plans. A rejection, a cancellation or a
//! state edit therefore leaves a *hold* on pairs of an action and an address, such as the deletion of
//! `aws_instance.web`. The address can be a *pattern* that ends in `*`. The gate asks for approval of every plan that
//! contains a held pair. A plan can also begin a hold without a user's decision, if it finds objects or files missing
//! unexpectedly.
//!
//! The gate reads `status.holds`. A run copies the holds to the state, so that they survive the loss of the status.
//! Both copies have a version, and the copy with the higher version is the newer one. An Operation stores its hold
//! before it edits the state.
//!
//! A hold *shrinks* when it loses pairs, for example because they were applied. A user can reject a plan after a newer
//! plan has replaced it, so `status.unappliedPlans` lists the changes of recent plans. These lists shrink in the same
//! way as holds do. A rejection therefore has the same effect whether the operator learns of it early or late.
//!
//! | Module | Subject |
//! |---|---|
//! | `begin` | Adds holds, in particular those of rejections and cancellations |
//! | `end` | Shrinks and ends holds after a plan or an apply |
//! | `limit` | Merges and broadens holds that exceed the size limits |
//! | `previews` | The holds of pull requests |
//! | `state_edits` | The holds after an Operation or another tool has edited the state |
//! | `losses` | The holds for missing objects and files, split values and retained objects |
//! | `recovery` | The hold after a `Recover` Operation |
//! | `backend` | The hold after another tool has written the module's backend |
//!
//! # Invariants
//!
//! - A hold ends only when its change is applied, a complete plan lacks that change, or a user requests that change.
//! - The hold of a rejected preview does not end because a plan lacks its change. Every plan lacks it until the merge.
//! - The hold of a rejected preview does not shrink through an apply that may have begun before the merge.
//! - A hold follows a moved object.
//! - A size limit makes a hold broader, never narrower.
//! - The status records a cancellation before the run is stopped.

mod backend;
pub(crate) mod begin;
mod end;
mod limit;
mod losses;
mod previews;
mod recovery;
pub(crate) mod state_edits;

use std::collections::BTreeSet;

use ashlar_api::{ChangeSet, Hold, PlanKind, Reason, Workspace, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::{
    changes::change_set,
    run::{request::RunKind, run_state::Run},
    states::state_record::StateRecord,
};
use jiff::Timestamp;

pub(crate) use self::begin::pending_changes;
use super::stored::Stored;
use crate::{
    policy::{Admission, pending_plan::PendingPlan, pull_requests::MergedRequests},
    workspace::read::{Decisions, Subject},
};

/// The rejections of previews whose holds have ended.
#[derive(Default)]
pub(crate) struct EndedRejections {
    /// Their PlanApprovals, which are deleted before the status is published.
    pub(crate) names: BTreeSet<String>,
    /// The message of an event for each one that was dismissed.
    pub(crate) dismissals: Vec<String>,
}

/// Begins, shrinks and ends the holds in `status`.
///
/// The result of a finished run must already be in `status`. Repeating an update with the same arguments
/// changes nothing.
pub(crate) fn update(
    status: &mut WorkspaceStatus,
    subject: &Subject<'_>,
    stored: &Stored,
    decisions: Option<&Decisions>,
) -> EndedRejections {
    let workspace = &subject.workspace;
    let run = subject.run.as_ref();
    let now = subject.now;
    let no_requests = MergedRequests::default();
    let merged = decisions.map_or(&no_requests, |decisions| &decisions.merged);
    let on_previews = &merged.decisions;
    let reviews = decisions
        .and_then(|decisions| decisions.reviews.as_deref().ok())
        .unwrap_or_default();

    let before = merge_stored_copy(status, &stored.record, run);

    // The holds of newly rejected previews are added either before or after the run's result is merged:
    // - Before the result of a plan, so that the holds follow the objects that the plan moves.
    // - After the result of an apply, because an apply that began before the rejection must not end the holds.
    let mut new_preview_holds = previews::new_holds(status, on_previews);
    let is_apply = run.is_some_and(|run| matches!(run.info.kind, RunKind::Apply(_)));
    if !is_apply {
        status.holds.append(&mut new_preview_holds);
    }
    let mut known_rejections = previews::held_rejections(status);
    let listed_rejections = on_previews.rejections.iter();
    known_rejections.extend(listed_rejections.map(|rejection| rejection.review.name.clone()));

    // Shrink the holds by what a run has planned or applied.
    if let Some(run) = run {
        end::merge_result(status, run, &merged.progress, now);
    }
    previews::release_applied(status, &merged.progress);
    // `append` empties its argument, so the holds are added here only if they were not added above.
    status.holds.append(&mut new_preview_holds);

    // Apply the decisions of users.
    begin::after_upgrade(status, workspace, now);
    let dismissals = previews::end(status, workspace, subject.admission, on_previews, reviews, now);
    let planned = changes_with_implied(PendingPlan::of(status));
    previews::hold_related(status, &planned, on_previews);
    begin::rejections(status, reviews, now);
    previews::hold_unpreviewed(status, merged, now);

    // If another tool has written the state, hold the changes that its writes can cause in later plans.
    if stored.is_edited {
        state_edits::hold_external(status, now);
    }
    if stored.is_adopting {
        // The configuration may lack files that the other tool saw, and a plan would delete the resources of those
        // files. All deletions are therefore held, until the first complete plan narrows the hold.
        let deletions = change_set::all(&[change_set::DELETE]);
        begin::add(status, begin::new(Reason::StateAdopted, None, &deletions, now));
    }

    end::cancellations(status, workspace);
    backend::end_if_obsolete(status, &workspace.spec);
    limit::conclude(status, &before);

    EndedRejections {
        names: &known_rejections - &previews::held_rejections(status),
        dismissals,
    }
}

/// Merges the state's copy of the holds into the status, if that copy can have holds that the status lacks.
///
/// Returns the holds that belong to the resulting `status.holdsVersion`. If the holds differ from these at the end of
/// the update, they get a new version.
fn merge_stored_copy(status: &mut WorkspaceStatus, record: &StateRecord, run: Option<&Run>) -> Vec<Hold> {
    let stored_version = record.holds_version.unwrap_or_default();
    let is_newer = stored_version > status.holds_version;
    let has_diverged = stored_version == status.holds_version && record.holds != status.holds;
    // The run of an Operation adds its hold to the state's copy while the status continues to change. That copy can
    // therefore have a new hold although its version is lower.
    let has_operation = run.is_some_and(|run| run.info.kind == RunKind::Apply(PlanKind::Operation));
    let may_have_other_holds = is_newer || has_diverged || (has_operation && stored_version > 0);
    if !may_have_other_holds {
        return status.holds.clone();
    }

    let own_holds = std::mem::replace(&mut status.holds, record.holds.clone());
    status.holds_version = status.holds_version.max(stored_version);
    // Keep the status's holds too, because a state from another Workspace lacks them.
    for hold in own_holds {
        begin::add(status, hold);
    }
    record.holds.clone()
}

/// The holds that the Workspace would have if a preview's `plan` became its own. They are the current holds, updated
/// only for the decisions of users and for the plan's deletions of retained objects.
pub(crate) fn after_merge(
    workspace: &Workspace,
    plan: Option<PendingPlan<'_>>,
    retained_deletions: &ChangeSet,
    decisions: &Decisions,
    admission: &Admission,
    now: Timestamp,
) -> Vec<Hold> {
    let mut status = workspace.status.clone().unwrap_or_default();
    let on_previews = &decisions.merged.decisions;
    let reviews = decisions.reviews.as_deref().unwrap_or_default();

    let new_preview_holds = previews::new_holds(&status, on_previews);
    status.holds.extend(new_preview_holds);
    previews::end(&mut status, workspace, admission, on_previews, reviews, now);
    previews::hold_related(&mut status, &changes_with_implied(plan), on_previews);

    let rejected = plan.and_then(|plan| begin::of_rejected_plan(plan.digest, plan.changes?, reviews, now));
    begin::add_rejections(&mut status, rejected.into_iter().collect());
    losses::replace(&mut status, Reason::ObjectsRetained, retained_deletions, now);
    status.holds
}

/// The changes of the plan, and those that they imply. It is empty if the changes are unknown.
fn changes_with_implied(plan: Option<PendingPlan<'_>>) -> ChangeSet {
    let changes = plan.and_then(|plan| plan.changes);
    changes.map(change_set::with_implied).unwrap_or_default()
}

/// Each enforced hold that overlaps the plan, with the changes that they share.
pub(crate) fn overlapping(
    spec: &WorkspaceSpec,
    holds: &[Hold],
    plan: Option<PendingPlan<'_>>,
) -> Vec<(Hold, ChangeSet)> {
    let Some(plan) = plan else {
        return Vec::new();
    };
    let planned = changes_with_implied(Some(plan));
    let safeguards = spec.approval.safeguards.unwrap_or_default();

    let mut overlapping = Vec::new();
    for hold in holds.iter().filter(|hold| hold.is_enforced(safeguards)) {
        // This hold means that another tool has written the backend. It does not stop an Operation, which changes no
        // infrastructure and can be the way to resolve that conflict.
        if plan.kind == PlanKind::Operation && backend::is_backend_change(hold) {
            continue;
        }

        let shared = change_set::intersection(&hold.changes, &planned);
        if !shared.is_empty() {
            overlapping.push((hold.clone(), shared));
        }
    }
    overlapping
}

/// Whether a hold covers all addresses, because the affected ones are unknown.
pub(crate) fn cover_all_addresses(holds: &[Hold]) -> bool {
    let mut held = holds.iter().flat_map(|hold| change_set::pairs(&hold.changes));
    held.any(|(_, address)| address == "*")
}

/// The start of the latest hold that overlaps the plan and needs a new approval.
///
/// Besides a rejection, that is a missing object. Each outage can lead to the same digest, and an approval that was given
/// during an earlier one says nothing about the object now.
pub(crate) fn held_since(
    spec: &WorkspaceSpec,
    holds: &[Hold],
    plan: Option<PendingPlan<'_>>,
) -> Option<Timestamp> {
    overlapping(spec, holds, plan)
        .into_iter()
        .filter(|(hold, _)| {
            matches!(
                Reason::parse(&hold.reason),
                Some(Reason::ApprovalRejected | Reason::FollowsMissingObject)
            )
        })
        .map(|(hold, _)| hold.since.0)
        .max()
}
