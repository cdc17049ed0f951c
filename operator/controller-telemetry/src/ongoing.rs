//! Tracks when a Workspace's problem and its waits began. Pure.
//!
//! The conditions cannot show that, because each retry or new plan replaces them. The reconciler therefore stores an
//! [`Ongoing`] in the status, where it outlasts restarts and changes of replica. Only metrics read that record.

use ashlar_api::{PlanKind, Reason, Standing};
use ashlar_controller_model::reporting::{
    bookkeeping::{Ongoing, OngoingProblem},
    time::status_time,
};
use ashlar_status::{Health, Problem, ReasonClass, StatusView};
use jiff::{SignedDuration, Timestamp};

/// A first retry of an apply that starts within this time suspends the problem. The limit is below the 30 minutes after
/// which the chart's alert fires, so that a retry never resolves that alert.
const PROMPT_RETRY: SignedDuration = SignedDuration::from_mins(20);

/// The record that follows `earlier` for the status in `view`. Repeating this with its result changes nothing.
pub fn advance(earlier: &Ongoing, view: StatusView<'_>, now: Timestamp) -> Ongoing {
    let class = view.class();
    let is_wait_explained =
        earlier.is_wait_explained && class.map(ReasonClass::health) == Some(Health::AwaitingOthers);

    let approval_since = match view.approval_request() {
        Some(request) => earlier
            .approval_since
            .clone()
            .or_else(|| Some(request.last_transition_time.clone())),
        None => earlier
            .approval_since
            .clone()
            .filter(|since| view.may_need_approval() && !is_of_ended_operation(since.0, view)),
    };

    let lock_since = if class.is_some_and(ReasonClass::awaits_state_lock) {
        earlier.lock_since.clone().or_else(|| Some(status_time(now)))
    } else {
        earlier
            .lock_since
            .clone()
            .filter(|_| view.may_hide(Problem::Known(Reason::LockHeld)))
    };

    Ongoing {
        problem: next_problem(earlier.problem.as_ref(), view, is_wait_explained, now),
        approval_since,
        lock_since,
        is_wait_explained,
    }
}

/// Whether the wait for approval that began at `since` was only that of an Operation, which has been applied.
fn is_of_ended_operation(since: Timestamp, view: StatusView<'_>) -> bool {
    view.fields().plan.as_ref().is_some_and(|plan| {
        plan.kind == PlanKind::Operation && plan.standing != Standing::Pending && since >= plan.created_at.0
    })
}

fn next_problem(
    earlier: Option<&OngoingProblem>,
    view: StatusView<'_>,
    is_wait_explained: bool,
    now: Timestamp,
) -> Option<OngoingProblem> {
    if let Some(earlier) = earlier
        && view.may_hide(Problem::parse(&earlier.reason))
    {
        return Some(earlier.clone());
    }

    // A problem that directly follows another continues it, because the Workspace has not worked in between.
    Some(OngoingProblem {
        reason: view.problem(is_wait_explained)?.as_str().to_owned(),
        since: earlier.map_or_else(|| status_time(now), |earlier| earlier.since.clone()),
        is_stalled: view.is_stalled(),
    })
}

/// Whether the problem is a single failed apply, which the apply in progress may repair. That can take hours.
pub(crate) fn is_under_first_retry(problem: &OngoingProblem, view: StatusView<'_>) -> bool {
    let status = view.fields();
    let started_at = status.run.as_ref().and_then(|run| run.started_at.as_ref());

    view.is_applying()
        && status.failures <= 1
        && view
            .failed_apply()
            .is_some_and(|applied| applied.reason == problem.reason)
        && started_at.is_some_and(|time| time.0.duration_since(problem.since.0) < PROMPT_RETRY)
}
