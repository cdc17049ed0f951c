//! Checks a history against the promises in `docs/reference/guarantees.md`. Pure.
//!
//! `timeline` reconstructs the plans and applies from the events and the provider's calls. Each rule then checks one
//! promise. Where the history allows two readings, a rule accepts both.

mod accounts;
mod approvals;
mod authors;
mod convergence;
mod drift;
mod expected;
mod gate;
mod holds;
mod intent;
mod inventory;
mod lifecycle;
mod liveness;
mod minimal;
mod operations;
mod replica;
mod retention;
mod reviews;
mod rotation;
#[cfg(test)]
mod script;
mod secrets;
mod source;
mod timeline;

use super::history::History;
use crate::stories::verdict::{self, Rule, Verdict};
use timeline::Timeline;

type Check = fn(&Timeline<'_>, &mut Verdict);

pub(super) const RULES: [Rule<Check>; 22] = [
    (1, "Every change is intended", intent::check),
    (2, "Every apply passes the gate", gate::check),
    (3, "A rejection lasts", holds::check_rejections),
    (4, "A cancellation lasts", holds::check_cancellations),
    (5, "Undoing a state edit needs approval", holds::check_state_edits),
    (6, "Ashlar detects wrong accounts", holds::check_credentials),
    (7, "Reported drift stays", drift::check_reported),
    (8, "Ignored drift stays", drift::check_ignored),
    (9, "Edits use the latest commit", source::check_freshness),
    (10, "Functions see the real files", source::check_files),
    (11, "Ordinary work needs no approval", liveness::check),
    (12, "The Workspace converges", convergence::check),
    (13, "A valid Operation succeeds", operations::check),
    (14, "An apply matches its review", reviews::check),
    (15, "An approval survives a rotation", rotation::check),
    (16, "Secrets stay secret", secrets::check),
    (22, "The replica follows the state", replica::check_currency),
    (23, "No other writer is overwritten", replica::check_other_writers),
    (24, "A recovery is reviewed", replica::check_recovery),
    (32, "Lifecycle rules are followed", lifecycle::check),
    (33, "A minimal plan hides nothing", minimal::check),
    (
        44,
        "A retained object is not destroyed silently",
        retention::check,
    ),
];

/// Returns a verdict for each of [`RULES`].
pub(super) fn judge(history: &History) -> Vec<Verdict> {
    let timeline = Timeline::new(history);
    verdict::check_all(&RULES, |check, verdict| check(&timeline, verdict))
}

/// The number of plans that skipped an object, according to the provider's log.
pub(super) fn minimal_plans(history: &History) -> usize {
    let timeline = Timeline::without_approvals(history);
    timeline
        .plans()
        .iter()
        .filter(|plan| plan.skips_objects())
        .count()
}
