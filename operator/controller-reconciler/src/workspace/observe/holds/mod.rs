//! Holds: what users have decided about changes, independently of the digest of any plan. Pure.
//!
//! A rejection, a cancellation or a state edit holds pairs of an action and an address, and the gate asks for approval of
//! every plan that contains one. The gate reads `status.holds`. The state has a copy, which outlives the status; the copy
//! with the higher version is the newer one.
//!
//! `status.unappliedPlans` has the changes of recent plans. They shrink in the same way as holds do, so that a rejection
//! has the same effect whenever the operator learns of it.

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
use ashlar_controller_model::{change_set, request::RunKind};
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

/// The result of a finished run must already be in `status`. Repeating an update with the same arguments changes nothing.
pub(crate) fn update(
    status: &mut WorkspaceStatus,
    subject: &Subject<'_>,
    stored: &Stored,
    decisions: Option<&Decisions>,
) -> EndedRejections {
    let (workspace, run, now) = (&subject.workspace, subject.run.as_ref(), subject.now);
    let record = &stored.record;
    let stored_version = record.holds_version.unwrap_or_default();
    let mut before = status.holds.clone();
    // The run of an Operation stores its hold while the status continues to change.
    let has_operation = run.is_some_and(|run| run.info.kind == RunKind::Apply(PlanKind::Operation));
    let has_diverged = record.holds != status.holds && stored_version == status.holds_version;
    if stored_version > status.holds_version || has_diverged || (has_operation && stored_version > 0) {
        status.holds.clone_from(&record.holds);
        status.holds_version = status.holds_version.max(stored_version);
        // Keep the status's holds too, because a state from another Workspace lacks them.
        for hold in std::mem::replace(&mut before, record.holds.clone()) {
            begin::add(status, hold);
        }
    }
    let nothing = MergedRequests::default();
    let merged = decisions.map_or(&nothing, |decisions| &decisions.merged);
    let reviews = decisions.and_then(|decisions| decisions.reviews.as_deref().ok());
    let reviews = reviews.unwrap_or_default();
    let mut fresh = previews::new_holds(status, &merged.decisions);
    // A new hold follows the moves of a plan. An apply that began before the rejection must not end it.
    if !run.is_some_and(|run| matches!(run.info.kind, RunKind::Apply(_))) {
        status.holds.append(&mut fresh);
    }
    let mut rejections = previews::held_rejections(status);
    rejections.extend(
        merged
            .decisions
            .rejections
            .iter()
            .map(|rejection| rejection.review.name.clone()),
    );
    if let Some(run) = run {
        end::merge_result(status, run, &merged.progress, now);
    }
    previews::release_applied(status, &merged.progress);
    status.holds.append(&mut fresh);
    begin::after_upgrade(status, workspace, now);
    let dismissals = previews::end(
        status,
        workspace,
        subject.admission,
        &merged.decisions,
        reviews,
        now,
    );
    let planned = changes_with_implied(PendingPlan::of(status));
    previews::hold_related(status, &planned, &merged.decisions);
    begin::rejections(status, reviews, now);
    previews::hold_unpreviewed(status, merged, now);
    if stored.is_edited {
        state_edits::hold_external(status, now);
    }
    if stored.is_adopting {
        // The configuration may lack files that the other tool saw. The first complete plan narrows the hold.
        let deletions = change_set::all(&[change_set::DELETE]);
        begin::add(status, begin::new(Reason::StateAdopted, None, &deletions, now));
    }
    end::cancellations(status, workspace);
    backend::end_if_obsolete(status, &workspace.spec);
    limit::conclude(status, &before);
    EndedRejections {
        names: &rejections - &previews::held_rejections(status),
        dismissals,
    }
}

/// The holds that the Workspace would have if a preview's `plan` became its own. Only decisions of users differ from the current ones.
pub(crate) fn after_merge(
    workspace: &Workspace,
    plan: Option<PendingPlan<'_>>,
    decisions: &Decisions,
    admission: &Admission,
    now: Timestamp,
) -> Vec<Hold> {
    let mut status = workspace.status.clone().unwrap_or_default();
    let on_previews = &decisions.merged.decisions;
    let reviews = decisions.reviews.as_deref().unwrap_or_default();

    let fresh = previews::new_holds(&status, on_previews);
    status.holds.extend(fresh);
    previews::end(&mut status, workspace, admission, on_previews, reviews, now);
    previews::hold_related(&mut status, &changes_with_implied(plan), on_previews);

    let rejected = plan.and_then(|plan| begin::of_rejected_plan(plan.digest, plan.changes?, reviews, now));
    begin::add_rejections(&mut status, rejected.into_iter().collect());
    status.holds
}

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
        // An Operation changes no object, and can be the remedy for another writer.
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

/// The time of the latest rejection whose hold overlaps the plan.
pub(crate) fn rejected_at(
    spec: &WorkspaceSpec,
    holds: &[Hold],
    plan: Option<PendingPlan<'_>>,
) -> Option<Timestamp> {
    overlapping(spec, holds, plan)
        .into_iter()
        .filter(|(hold, _)| hold.reason == Reason::ApprovalRejected.as_str())
        .map(|(hold, _)| hold.since.0)
        .max()
}
