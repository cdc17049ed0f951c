//! Checks the problem that the status records for the alerts. Pure.

use super::timeline::{Moment, moments};
use crate::stories::mixed::event::{Detour, Event};
use crate::stories::mixed::history::Step;
use crate::stories::verdict::Verdict;

const UNREPORTED: &str = "A failing Workspace reports no problem";
const RESTARTED: &str = "A retry or a restart changed the start of a problem";

pub(in crate::stories::mixed::judge) fn check_problems(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps).iter().filter(|moment| is_failing(moment)) {
        let database = moment.database;
        moment.require(
            verdict,
            database.problem_since.is_some(),
            UNREPORTED,
            &database.reason,
        );
    }
}

/// A failed run is retried after each detour, so the problem has been reported again by the end of a restart.
pub(in crate::stories::mixed::judge) fn check_problem_times(steps: &[Step], verdict: &mut Verdict) {
    for pair in moments(steps).windows(2) {
        let (before, after) = (&pair[0], &pair[1]);
        if after.event == Event::Detour(Detour::Restart) && is_failing(before) && is_failing(after) {
            let is_same = before.database.problem_since == after.database.problem_since;
            after.require(verdict, is_same, RESTARTED, &after.database.reason);
        }
    }
}

fn is_failing(moment: &Moment<'_>) -> bool {
    ["ApplyFailed", "PlanFailed", "UpdateUnconfirmed"].contains(&moment.database.reason.as_str())
}

#[cfg(test)]
mod tests {
    use super::super::script::check;
    use super::*;

    const FAILED: &str = "outage release: is=ApplyFailed";

    #[test]
    fn a_failure_is_a_problem() {
        check(37, UNREPORTED, "", &format!("{FAILED} since=1"), FAILED);
    }

    #[test]
    fn a_problem_keeps_its_start() {
        let story = |since| format!("{FAILED} since=1; restart: is=ApplyFailed since={since}");
        check(38, RESTARTED, "", &story(1), &story(2));
    }
}
