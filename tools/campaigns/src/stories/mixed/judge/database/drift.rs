//! Checks that `Report` and `ignore` spare outside changes and changes that always return. Pure.
//!
//! Neither a change that always returns, nor a renewal, nor the retry of a correction is an edit.

use super::timeline::{Moment, moments};
use crate::stories::mixed::event::{Attribute, DriftRule, Object};
use crate::stories::mixed::history::{Operation, Step};
use crate::stories::mixed::manifest::database::{DRIFTED_COMMENT, DRIFTED_LIMIT};
use crate::stories::verdict::Verdict;

const REPORTED: &str = "Reported drift was reverted without an edit";
const IGNORED: &str = "Ignored drift was reverted without an edit";
const NOT_LEFT: &str = "A returning change was not left alone";

pub(in crate::stories::mixed::judge) fn check_reported_drift(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps)
        .iter()
        .filter(|moment| moment.options.reports_drift())
    {
        check_outside_changes(moment, verdict, REPORTED);
        check_returning_change(moment, verdict);
    }
}

pub(in crate::stories::mixed::judge) fn check_ignored_drift(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps)
        .iter()
        .filter(|moment| !moment.options.reports_drift())
    {
        check_outside_changes(moment, verdict, IGNORED);
        if moment.options.drift == Some(DriftRule::IgnoreBoth) {
            check_returning_change(moment, verdict);
        }
    }
}

fn check_outside_changes(moment: &Moment<'_>, verdict: &mut Verdict, summary: &'static str) {
    for attribute in &moment.memory.untouched {
        let is_kept = moment
            .database
            .role(Object::Owner)
            .is_some_and(|owner| match attribute {
                Attribute::Limit => owner.connection_limit == DRIFTED_LIMIT,
                Attribute::Comment => owner.comment == DRIFTED_COMMENT,
            });
        moment.require(verdict, is_kept, summary, &format!("{attribute:?} of owner"));
    }
}

/// A drift check neither applies the change, nor ends the readiness.
fn check_returning_change(moment: &Moment<'_>, verdict: &mut Verdict) {
    if moment.options.returning.is_some() && moment.is_plain_check() && moment.setup.faults.is_empty() {
        let is_left = moment.is_ready() && !moment.database.has_call(Object::Audit, Operation::Update);
        moment.require(verdict, is_left, NOT_LEFT, "audit");
    }
}

#[cfg(test)]
mod tests {
    use super::super::script::check;
    use super::*;

    #[test]
    fn only_an_edit_or_an_approval_reverts_spared_drift() {
        let story = |event| format!("drift limit: limit=999; {event} limit=0");
        for (promise, summary, options) in [(7, REPORTED, "--drift report"), (8, IGNORED, "--drift ignore")] {
            check(
                promise,
                summary,
                options,
                &story("commit update app web:"),
                &story("check-drift:"),
            );
            check(
                promise,
                summary,
                options,
                &story("approve app: approved"),
                &story("commit update net web:"),
            );
        }
    }

    #[test]
    fn a_spared_returning_change_is_left_alone() {
        for (promise, rule) in [(7, "report"), (8, "ignore-both")] {
            let options = format!("--returning timestamp --drift {rule}");
            check(
                promise,
                NOT_LEFT,
                &options,
                "check-drift",
                "check-drift: update=audit",
            );
            check(
                promise,
                NOT_LEFT,
                &options,
                "check-drift",
                "check-drift: is=AwaitingApproval",
            );
        }
    }
}
