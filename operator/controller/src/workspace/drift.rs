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

/// Whether the pending plan only corrects drift that is ignored, or that is only to be reported.
pub(super) fn is_withheld(spec: &WorkspaceSpec, status: &WorkspaceStatus) -> bool {
    let Some(plan) = status
        .plan
        .as_ref()
        .filter(|plan| plan.standing == Standing::Pending)
    else {
        return false;
    };
    // A restored Workspace does not know its last inputs, and must not start with a correction.
    let has_same_inputs = status
        .synced_inputs
        .as_ref()
        .is_none_or(|inputs| *inputs == plan.basis.inputs);
    let is_correction = matches!(plan.kind, PlanKind::Apply | PlanKind::Refresh) && has_same_inputs;
    plan.drift.as_ref().is_some_and(|drift| {
        is_correction && drift.explains_plan && (drift.count == 0 || mode(spec) == DriftMode::Report)
    })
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
