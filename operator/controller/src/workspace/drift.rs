//! When drift is checked, and when its correction is withheld. Pure.

use ashlar_api::{DriftMode, PlanKind, Standing, WorkspaceSpec, WorkspaceStatus};
use jiff::Timestamp;

use super::schedule::Schedule;
use crate::model::{operation::OPERATION_PREFIX, time::status_time_after};

pub(super) fn mode(spec: &WorkspaceSpec) -> DriftMode {
    spec.drift_detection
        .as_ref()
        .map(|detection| detection.mode)
        .unwrap_or_default()
}

/// What drift means for the pending plan.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Correction {
    /// The approval policy decides.
    Allowed,
    /// The plan has other changes too, and waits for an approval.
    NeedsApproval,
    /// The plan only reverts drift that is ignored, or is only to be reported.
    Withheld,
}

pub(super) fn correction(spec: &WorkspaceSpec, status: &mut WorkspaceStatus) -> Correction {
    let pending = status.plan.as_ref().filter(|plan| {
        plan.standing == Standing::Pending && matches!(plan.kind, PlanKind::Apply | PlanKind::Refresh)
    });
    let Some((plan, drift)) = pending.and_then(|plan| Some((plan, plan.drift.as_ref()?))) else {
        return Correction::Allowed;
    };
    // A restored Workspace does not know its last inputs, and must not start with a correction.
    if *status
        .synced_inputs
        .get_or_insert_with(|| plan.basis.inputs.clone())
        != plan.basis.inputs
    {
        return Correction::Allowed;
    }
    let is_reported = mode(spec) == DriftMode::Report && drift.count > 0;
    match (drift.explains_plan, is_reported) {
        (true, true) => Correction::Withheld,
        (true, false) if drift.count == 0 => Correction::Withheld,
        (false, true) => Correction::NeedsApproval,
        _ => Correction::Allowed,
    }
}

/// Keeps `status.nextRunAt` consistent with the current inputs and `spec.interval`.
pub(super) fn reschedule(
    status: &mut WorkspaceStatus,
    spec: &WorkspaceSpec,
    inputs: &str,
    schedule: Schedule,
    now: Timestamp,
) {
    let Some(plan) = &status.plan else { return };
    // An edit that failed has been reverted, so the earlier plan is valid again.
    let is_planned = plan.basis.inputs == inputs;
    if status
        .last_failure
        .take_if(|failure| {
            is_planned
                && !failure.inputs.is_empty()
                && !failure.inputs.starts_with(OPERATION_PREFIX)
                && failure.inputs != inputs
        })
        .is_some()
    {
        status.next_run_at = Some(status_time_after(now, std::time::Duration::ZERO));
    }
    if status.last_failure.is_some() || plan.kind == PlanKind::Operation {
        return;
    }
    let latest = status_time_after(now, schedule.interval);
    if mode(spec) == DriftMode::Disabled && plan.deferred.is_empty() {
        status.next_run_at = None;
    } else if status.next_run_at.as_ref().is_none_or(|due| due.0 > latest.0) {
        status.next_run_at = Some(status_time_after(now, schedule.jittered_interval()));
    }
}
