//! Decides how long provider processes stay after a run. They hold memory and credentials, so another run must be likely.

use std::time::Duration;

use ashlar_controller_model::run::{
    request::{Check, RunKind},
    result::{Outcome, RunError},
};

/// An apply that needs no approval, or another edit, often follows within this time. Processes also stay for a check that
/// is due no later.
const SOON: Duration = Duration::from_secs(120);
/// Covers the delay of a check, and the gaps between checks that became due together.
const MARGIN: Duration = Duration::from_secs(10);

pub(in crate::run) struct FinishedRun<'a> {
    pub(in crate::run) kind: RunKind,
    pub(in crate::run) outcome: &'a Result<Outcome, RunError>,
    pub(in crate::run) check: Option<Check>,
    /// Whether the next check will try shared processes.
    pub(in crate::run) shares_next: bool,
}

/// How long the Workspace's own processes stay after `run`. Returns `None` for a kind of run that does not use them.
pub(in crate::run) fn of_private(run: &FinishedRun<'_>) -> Option<Duration> {
    if !matches!(run.kind, RunKind::Plan(..) | RunKind::Apply(_)) {
        return None;
    }

    let is_repeated = matches!(run.outcome, Err(RunError::Abandoned));
    Some(match run.check {
        None => SOON,
        Some(_) if is_repeated => SOON,
        Some(check) if is_frequent(check.interval) && !run.shares_next => check.interval + MARGIN,
        Some(_) => Duration::ZERO,
    })
}

/// Whether checks at this interval reuse the processes of earlier runs.
pub(in crate::run) fn is_frequent(interval: Duration) -> bool {
    interval <= SOON
}

/// How long shared processes stay after a check with this interval.
pub(in crate::run) fn of_shared(interval: Duration) -> Duration {
    if is_frequent(interval) {
        interval + MARGIN
    } else {
        MARGIN
    }
}

#[cfg(test)]
mod tests {
    use ashlar_api::PlanKind;
    use ashlar_controller_model::run::request::Cause;
    use jiff::Timestamp;

    use super::*;

    /// The seconds for which processes stay after a plan, which is a check if it has an interval.
    fn after_plan(interval: Option<u64>, shares_next: bool) -> Option<u64> {
        let check = interval.map(|seconds| Check {
            due: Timestamp::UNIX_EPOCH,
            interval: Duration::from_secs(seconds),
            may_share: false,
            has_warnings: false,
        });
        let run = FinishedRun {
            kind: RunKind::Plan(PlanKind::Apply, Cause::Interval),
            outcome: &Err(RunError::Cancelled(String::new())),
            check,
            shares_next,
        };
        of_private(&run).map(|period| period.as_secs())
    }

    #[test]
    fn processes_stay_for_an_edit_or_a_check_that_is_due_soon() {
        assert_eq!(after_plan(None, true), Some(120));
        assert_eq!(after_plan(Some(30), false), Some(40));
        assert_eq!(after_plan(Some(30), true), Some(0));
        assert_eq!(after_plan(Some(600), false), Some(0));
    }
}
