//! Decides when drift is checked, and whether a plan may revert it without approval. Pure.
//!
//! With `spec.driftDetection.mode: Report`, a plan that only reverts drift is not applied automatically, but a user's
//! edit still is. A plan can have both, so this module must know whether a user has edited anything. Two fields record
//! the inputs with which the Workspace was last in sync:
//!
//! - `status.syncedInputs` has the input digest, which also changes with credentials and the outputs of dependencies.
//! - `status.syncedEdits` has a digest of only the inputs that users edit.
//!
//! A user has edited something only if both digests have changed.

use ashlar_api::{
    DriftMode, DriftStatus, PlanKind, PlanStatus, RecurringStatus, WorkspaceSpec, WorkspaceStatus,
};
use ashlar_controller_model::{
    changes::ignored_drift,
    reporting::time::{status_time, status_time_after},
    run::operation::OPERATION_PREFIX,
};
use jiff::Timestamp;

use crate::{
    policy::pending_plan::PendingPlan,
    resolve::ResolvedInputs,
    workspace::{observation::Correction, schedule::Schedule},
};

pub(crate) fn mode(spec: &WorkspaceSpec) -> DriftMode {
    spec.drift_detection
        .as_ref()
        .map(|detection| detection.mode)
        .unwrap_or_default()
}

/// Decides whether the pending plan may revert its drift automatically, and updates `status.syncedInputs` and
/// `status.syncedEdits`. `inputs` is `None` if the inputs were not read.
pub(crate) fn correction(
    spec: &WorkspaceSpec,
    status: &mut WorkspaceStatus,
    inputs: Option<&ResolvedInputs>,
) -> Correction {
    track_synced_edits(status, inputs);
    let is_unedited = inputs.is_some_and(|inputs| has_same_edits(status, inputs));

    let Some(plan) = PendingPlan::of(status) else {
        return Correction::Allowed;
    };
    let recurring = status.plan.as_ref().and_then(|plan| plan.recurring.as_ref());
    if let Some(correction) = recurring.and_then(|recurring| of_recurring(spec, plan, recurring)) {
        return correction;
    }
    if correctable_drift(plan).is_none() {
        return Correction::Allowed;
    }

    // A Workspace that was restored from a backup has no `syncedInputs`. Assume that the plan's inputs were in sync, so
    // that nothing counts as an edit.
    let synced_inputs = status
        .synced_inputs
        .clone()
        .unwrap_or_else(|| plan.basis.inputs.clone());
    let has_edits = synced_inputs != plan.basis.inputs && !is_unedited;
    let correction = correction_of(spec, plan, has_edits);

    status.synced_inputs = Some(synced_inputs);
    correction
}

/// Whether the inputs that users edit are those with which the Workspace was last in sync.
pub(crate) fn has_same_edits(status: &WorkspaceStatus, inputs: &ResolvedInputs) -> bool {
    status.synced_edits.as_ref() == Some(&inputs.edits)
}

/// Decides about a plan that has changes which return after every apply, and otherwise only reverts drift. Such changes
/// are not edits. Returns `None` for any other plan.
fn of_recurring(
    spec: &WorkspaceSpec,
    plan: PendingPlan<'_>,
    recurring: &RecurringStatus,
) -> Option<Correction> {
    if !recurring.explains_plan || recurring.count == 0 {
        return None;
    }

    Some(if mode(spec) == DriftMode::Report {
        Correction::Withheld
    } else if plan.drift.is_some_and(|drift| drift.reverts_ignored) {
        Correction::NeedsApproval
    } else {
        Correction::Allowed
    })
}

/// Updates `status.syncedEdits`, the digest of the user-edited inputs that belong to `status.syncedInputs`.
fn track_synced_edits(status: &mut WorkspaceStatus, inputs: Option<&ResolvedInputs>) {
    let Some(synced) = &status.synced_inputs else {
        return;
    };

    // `synced` is empty after a plan that deferred changes or invoked actions, and has the prefix after an Operation.
    // Further changes are then expected without any edit. Clearing the digest makes them count as edits, not as drift.
    if synced.is_empty() || synced.starts_with(OPERATION_PREFIX) {
        status.synced_edits = None;
    } else if let Some(inputs) = inputs
        && inputs.status.digest == *synced
    {
        status.synced_edits = Some(inputs.edits.clone());
    }
}

fn correctable_drift(plan: PendingPlan<'_>) -> Option<&DriftStatus> {
    match plan.kind {
        PlanKind::Apply | PlanKind::Refresh => plan.drift,
        PlanKind::Destroy | PlanKind::Operation => None,
    }
}

/// Decides whether a plan may correct its drift automatically. `has_edits` is set if a user has changed the inputs
/// since the Workspace was last in sync.
pub(crate) fn correction_of(spec: &WorkspaceSpec, plan: PendingPlan<'_>, has_edits: bool) -> Correction {
    let Some(drift) = correctable_drift(plan) else {
        return Correction::Allowed;
    };

    let is_only_reported = mode(spec) == DriftMode::Report && drift.count > 0;

    if drift.explains_plan {
        // The count omits ignored drift, so 0 means that the plan only reverts ignored drift.
        if is_only_reported || drift.count == 0 {
            return Correction::Withheld;
        }
        if drift.reverts_ignored {
            return Correction::NeedsApproval;
        }
        return Correction::Allowed;
    }

    // The plan has other changes in addition to the drift. Those changes do not prove that a user has edited anything,
    // because `plantimestamp()` also causes changes. The plan counts as edited only if the inputs have changed too.
    let is_edited = drift.accompanies_edit && has_edits;
    if is_only_reported && !is_edited {
        Correction::NeedsApproval
    } else {
        Correction::Allowed
    }
}

/// Whether the ignore rules in the spec have changed since the plan's drift or recurring changes were classified.
pub(crate) fn is_outdated(spec: &WorkspaceSpec, plan: &PlanStatus) -> bool {
    let rules: &[_] = match &spec.drift_detection {
        Some(detection) => &detection.ignore,
        None => &[],
    };

    let of_drift = plan.drift.as_ref().and_then(|drift| drift.ignore_hash.as_ref());
    let used_hash = of_drift.or(plan.recurring.as_ref().map(|recurring| &recurring.ignore_hash));
    used_hash.is_some_and(|hash| *hash != ignored_drift::hash(rules))
}

/// Moves the due time of an overdue drift check to now. Call this after an edit, such as the end of a suspension, so
/// that the time in which no check could run does not count as the operator's delay.
pub(crate) fn reset_overdue(status: &mut WorkspaceStatus, now: Timestamp) {
    if let Some(due) = status.next_run_at.as_mut().filter(|due| due.0 < now) {
        *due = status_time(now);
    }
}

/// Keeps `status.nextRunAt` consistent with `spec.interval` and with `inputs`, the digest of the current inputs.
pub(crate) fn reschedule(
    status: &mut WorkspaceStatus,
    spec: &WorkspaceSpec,
    inputs: &str,
    schedule: Schedule,
    now: Timestamp,
) {
    let Some(plan) = &status.plan else { return };

    // The last failure had other inputs, and the current inputs are those of the plan again. A user has thus reverted
    // the edit that failed, so the failure's backoff ends now.
    if let Some(failure) = &status.last_failure
        && plan.basis.inputs == inputs
        && !failure.inputs.is_empty()
        && !failure.inputs.starts_with(OPERATION_PREFIX)
        && failure.inputs != inputs
    {
        status.last_failure = None;
        status.next_run_at = Some(status_time_after(now, std::time::Duration::ZERO));
    }

    if status.last_failure.is_some() || plan.kind == PlanKind::Operation {
        return;
    }

    let latest_allowed = status_time_after(now, schedule.interval);
    if mode(spec) == DriftMode::Disabled && plan.deferred.is_empty() {
        status.next_run_at = None;
    } else if status
        .next_run_at
        .as_ref()
        .is_none_or(|due| due.0 > latest_allowed.0)
    {
        status.next_run_at = Some(status_time_after(now, schedule.until_check(now)));
    }
}
