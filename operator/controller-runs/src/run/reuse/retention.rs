//! Decides how long provider processes stay alive after a run. They hold memory and credentials, so they stay only if
//! another run is likely to use them.
//!
//! A *check* here is a periodic drift check. *Private* processes serve one Workspace, and *shared* processes serve the
//! checks of several.

use std::time::Duration;

use ashlar_controller_model::run::{
    request::{Check, RunKind},
    result::{Outcome, RunError},
};

/// The time within which another run often follows, such as an apply that needs no approval, or the plan of another
/// edit. Processes also stay for the next check if the check interval is no longer than this.
const SOON: Duration = Duration::from_secs(120);
/// Extra time for a check that starts late, and for the gaps between checks that became due together.
const MARGIN: Duration = Duration::from_secs(10);

pub(in crate::run) struct FinishedRun<'a> {
    pub(in crate::run) kind: RunKind,
    pub(in crate::run) outcome: &'a Result<Outcome, RunError>,
    /// Set if the run was a check.
    pub(in crate::run) check: Option<Check>,
    /// Whether the next check will try shared processes.
    pub(in crate::run) shares_next: bool,
}

/// How long the Workspace's own processes stay after `run`. Returns `None` for a kind of run that does not use them.
pub(in crate::run) fn of_private(run: &FinishedRun<'_>) -> Option<Duration> {
    if !matches!(run.kind, RunKind::Plan(..) | RunKind::Apply(_)) {
        return None;
    }

    // An abandoned run became outdated before it changed anything, so the reconciler is likely to start it again.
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
