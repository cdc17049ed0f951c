//! Sets the condition `Applied` to false when an apply ends without success. Pure.
//!
//! The condition is the lasting record of that apply. `status.lastFailure` cannot serve as that record, because it
//! describes any kind of run and the next plan clears it.
//!
//! The `describe` module makes the condition true again after a successful apply or an empty plan.

use ashlar_api::{PlanKind, Reason, Standing, WorkspaceStatus};
use ashlar_controller_model::run::{request::RunKind, result::RunError, run_state::Run};
use jiff::Timestamp;

use super::conditions::{APPLIED, Conditions, Status};

pub(super) const LOST_APPLY: &str =
    "The operator stopped during the apply. Completed changes are recovered from the journal.";

/// Reports an apply that has failed, or that the status shows as running although it no longer exists.
///
/// `run` is the Workspace's run in this operator replica. Call this before the run's result is merged into the status,
/// because that merge clears `status.run`.
pub(crate) fn merge_run(status: &mut WorkspaceStatus, run: Option<&Run>, generation: i64, now: Timestamp) {
    let reported_apply = status.run.as_ref().and_then(|reported| reported.name.as_ref());
    let is_reported = run.is_some_and(|run| reported_apply == Some(&run.info.object_name()));
    if reported_apply.is_some() && !is_reported {
        report(status, Reason::Interrupted, LOST_APPLY, generation, now);
    }

    let Some(run) = run else { return };
    let Some((reason, message)) = failure_of_apply(run) else {
        return;
    };

    // An apply that is stopped in the queue has not attempted anything.
    let has_started = is_reported || run.transcript.started_at.is_some();
    if has_started || reason != Reason::Interrupted {
        report(status, reason, message, generation, now);
    }
}

/// Reports an interrupted apply that the state records but the status does not. That happens if the operator stops
/// after the apply has started, and before the status is written.
///
/// `begun_plan` is the digest of the last plan whose apply started. Call this only while no run is active.
pub(crate) fn merge_state(
    status: &mut WorkspaceStatus,
    begun_plan: Option<&str>,
    generation: i64,
    now: Timestamp,
) {
    // An Operation edits the state in one write, so it cannot be left incomplete.
    let is_incomplete = status.plan.as_ref().is_some_and(|plan| {
        Some(&*plan.digest) == begun_plan
            && plan.standing == Standing::Pending
            && plan.kind != PlanKind::Operation
    });

    let conditions = Conditions::new(&status.conditions, generation, now);
    let has_cause = conditions.previous(APPLIED, Status::False).is_some();
    if is_incomplete && !has_cause {
        report(status, Reason::Interrupted, LOST_APPLY, generation, now);
    }
}

/// Notes that a user stopped the apply, so that readers do not present it as a failure. Call this after [`merge_run`].
pub(crate) fn merge_cancellation(status: &mut WorkspaceStatus, run: &Run) {
    let was_stopped = matches!(failure_of_apply(run), Some((Reason::Interrupted, _)));
    if !was_stopped || run.transcript.started_at.is_none() {
        return;
    }

    let mut conditions = status.conditions.iter_mut();
    if let Some(applied) = conditions.find(|condition| condition.type_ == APPLIED) {
        applied.reason = Reason::Cancelled.as_str().to_owned();
    }
}

/// The reason and message of an apply that failed or was interrupted. Other errors only make an apply wait or plan again.
fn failure_of_apply(run: &Run) -> Option<(Reason, &str)> {
    if !matches!(run.info.kind, RunKind::Apply(_)) {
        return None;
    }

    match &run.result()?.outcome {
        Err(RunError::Cancelled(message)) => Some((Reason::Interrupted, message)),
        Err(RunError::Failed {
            reason:
                reason @ (Reason::ApplyFailed
                | Reason::Interrupted
                | Reason::RunLost
                | Reason::InvalidConfiguration),
            message,
        }) => Some((*reason, message)),
        _ => None,
    }
}

fn report(status: &mut WorkspaceStatus, reason: Reason, message: &str, generation: i64, now: Timestamp) {
    let mut conditions = Conditions::new(&status.conditions, generation, now);
    conditions.set(APPLIED, Status::False, reason, message);
    status.conditions = conditions.finish();
}
