//! Decides how long provider processes stay after a run. They hold memory and credentials, so another run must be likely.

use std::time::Duration;

use ashlar_api::{Mode, Standing};
use ashlar_controller_model::{
    request::{Check, RunKind},
    result::{Outcome, RunError},
};

/// Another edit often follows within this time. A check is worth waiting for if it is due no later.
const SOON: Duration = Duration::from_secs(120);
/// Covers the delay of a check, and the gaps between checks that became due together.
const MARGIN: Duration = Duration::from_secs(10);

pub(super) struct FinishedRun<'a> {
    pub(super) kind: RunKind,
    pub(super) mode: Mode,
    pub(super) outcome: &'a Result<Outcome, RunError>,
    pub(super) check: Option<Check>,
    /// Whether the next check will try shared processes.
    pub(super) shares_next: bool,
}

/// Returns `None` if the Workspace's processes stay for as long as the pool allows, or the run did not use them.
pub(super) fn of_private(run: &FinishedRun<'_>) -> Option<Duration> {
    // An apply does not use the processes that a check has started.
    let awaits_apply = run.check.is_none()
        && run.mode != Mode::PlanOnly
        && matches!(run.outcome, Ok(Outcome::Planned { plan, .. }) if plan.standing == Standing::Pending);
    let is_repeated = matches!(run.outcome, Err(RunError::Abandoned));
    if !matches!(run.kind, RunKind::Plan(..) | RunKind::Apply(_)) || awaits_apply {
        return None;
    }
    Some(match run.check.filter(|_| !is_repeated) {
        None => SOON,
        Some(check) if is_frequent(check.interval) && !run.shares_next => check.interval + MARGIN,
        Some(_) => Duration::ZERO,
    })
}

/// Whether checks at this interval reuse the processes of earlier runs.
pub(super) fn is_frequent(interval: Duration) -> bool {
    interval <= SOON
}

pub(super) fn of_shared(interval: Duration) -> Duration {
    match is_frequent(interval) {
        true => interval + MARGIN,
        false => MARGIN,
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::{Basis, PlanKind, PlanSummary};
    use jiff::Timestamp;

    use super::*;
    use ashlar_controller_model::request::Cause;

    /// The seconds for which processes stay after a plan, which is a check if it has an interval.
    fn after_plan(standing: Standing, mode: Mode, interval: Option<u64>, shares_next: bool) -> Option<u64> {
        let plan = serde_json::json!({
            "digest": "", "kind": "Apply", "standing": standing, "createdAt": Timestamp::UNIX_EPOCH,
            "summary": PlanSummary::default(), "basis": Basis::default(),
        });
        let outcome = Ok(Outcome::Planned {
            plan: serde_json::from_value(plan).unwrap(),
            outputs: None,
            providers: Vec::new(),
            remainder_of: None,
            contents: None,
        });
        let check = interval.map(|seconds| Check {
            due: Timestamp::UNIX_EPOCH,
            interval: Duration::from_secs(seconds),
            may_share: false,
            has_warnings: false,
        });
        let run = FinishedRun {
            kind: RunKind::Plan(PlanKind::Apply, Cause::Interval),
            mode,
            outcome: &outcome,
            check,
            shares_next,
        };
        of_private(&run).map(|period| period.as_secs())
    }

    #[test]
    fn processes_stay_for_an_approval_an_edit_or_a_check_that_is_due_soon() {
        use Standing::{Empty, Pending};
        assert_eq!(after_plan(Pending, Mode::Manage, None, true), None);
        assert_eq!(after_plan(Empty, Mode::Manage, None, true), Some(120));
        assert_eq!(after_plan(Empty, Mode::Manage, Some(30), false), Some(40));
        assert_eq!(after_plan(Empty, Mode::Manage, Some(30), true), Some(0));
        assert_eq!(after_plan(Empty, Mode::Manage, Some(600), false), Some(0));
        assert_eq!(after_plan(Pending, Mode::PlanOnly, None, false), Some(120));
    }
}
