//! Promise 33: a plan skips objects only where that is safe, and concludes nothing about them.

use std::collections::BTreeMap;

use super::inventory::Managed;
use super::timeline::{Fact, Plan, Timeline};
use super::{Verdict, rotation};
use crate::stories::refresh::{NEW_DIGEST, NOT_FULL, NOT_MINIMAL, UNREAD_CHANGE};
use crate::stories::single::event::{Event, Mode};

const NO_FALLBACK: &str = "a plan found drift and still skipped an object";
const UNMARKED: &str = "the review of a minimal plan does not say so";
const ENDED_HOLD: &str = "a minimal plan ended a hold without applying its change";
const CLEARED_DRIFT: &str = "a minimal plan cleared drift";
const VOIDED: &str = "a check without drift voided an approval";
/// The reason for a full plan that even a failed or cancelled plan answers.
const REQUEST: &str = "a check or a request";

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    check_reads(timeline, verdict);
    check_savings(timeline, verdict);
    check_full_plans(timeline, verdict);
    check_statuses(timeline, verdict);
    check_approvals(timeline, verdict);
}

fn check_reads(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    for plan in timeline.plans().iter().filter(|plan| plan.skips_objects()) {
        for (address, managed) in &plan.managed {
            verdict.require(
                plan.skipped.contains(&managed.id) || !has_drifted(managed),
                plan.step,
                NO_FALLBACK,
                address,
            );
        }
    }
    for apply in timeline
        .applies()
        .iter()
        .filter(|apply| apply.plan.skips_objects())
    {
        for applied in &apply.changes {
            let is_read = applied
                .instance
                .as_ref()
                .is_none_or(|instance| !apply.plan.skipped.contains(&instance.id));
            verdict.require(is_read, applied.step, UNREAD_CHANGE, &applied.change);
        }
    }
}

/// Whether the last read certainly differs from the state.
fn has_drifted(managed: &Managed) -> bool {
    managed.found.is_none()
        || managed
            .records
            .iter()
            .all(|record| record.values.is_some() && record.values != managed.found)
}

/// Until anything but a simple commit happens, a plan has no reason to read an object that it does not change.
fn check_savings(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    use Event::{Add, Change, Comment, Create, MinimalRefresh, Poll, Remove};
    let events = timeline.history.steps.iter().map(|step| &step.line.event);
    let end = events
        .take_while(|event| {
            rotation::affects_only_gate(event)
                || matches!(
                    event,
                    Create | MinimalRefresh | Poll | Comment | Add { .. } | Change { .. } | Remove { .. }
                )
        })
        .count();
    for plan in timeline
        .plans()
        .iter()
        .filter(|plan| plan.step < end && timeline.setups[plan.step].spec.is_minimal())
    {
        for (address, managed) in &plan.managed {
            verdict.require(
                plan.skipped.contains(&managed.id) || plan.addresses().contains(address),
                plan.step,
                NOT_MINIMAL,
                address,
            );
        }
    }
}

fn check_full_plans(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    // The reasons for a full plan, each with the step in which it arose.
    let mut reasons = BTreeMap::new();
    // The credentials of the last apply, and of the full plans since.
    let mut verified = Vec::new();
    for (step, setup, fact) in timeline.facts() {
        match fact {
            Fact::Event(event)
                if setup.spec.is_minimal() && matches!(event.line.event, Event::Reconcile | Event::Wait) =>
            {
                reasons.insert(REQUEST, step);
            }
            Fact::Edited(_) => {
                reasons.insert("a state edit", step);
            }
            Fact::Started(apply) => verified = vec![timeline.setups[apply.plan.step].credentials],
            Fact::Ended(apply) if apply.is_interrupted => {
                // A shutdown lets the last change finish.
                let is_finished = timeline.history.steps[step].line.event == Event::Stop
                    && apply
                        .plan
                        .certain()
                        .all(|change| apply.has_applied(&change.address, change.action));
                reasons.extend((!is_finished).then_some(("an interruption", step)));
            }
            Fact::Planned(plan) if plan.skips_objects() => {
                let setup = &timeline.setups[plan.step];
                let others = [
                    ("new credentials", !verified.contains(&setup.credentials)),
                    (
                        "the mode",
                        matches!(setup.spec.mode, Mode::Destroy | Mode::Observe),
                    ),
                ];
                let due = reasons
                    .iter()
                    .map(|(reason, since)| (*reason, *since <= plan.step));
                for (reason, applies) in due.chain(others) {
                    verdict.require(!applies, plan.step, NOT_FULL, format!("The reason is {reason}"));
                }
            }
            Fact::Planned(plan) if plan.is_complete => {
                reasons.clear();
                verified.push(timeline.setups[plan.step].credentials);
            }
            Fact::Planned(_) => reasons.retain(|reason, _| *reason != REQUEST),
            _ => {}
        }
    }
}

/// Checks the steps in which only minimal plans and their applies ended.
fn check_statuses(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let (mut plans, mut applied, mut is_edited) = (Vec::<&Plan>::new(), Vec::new(), false);
    for (step, setup, fact) in timeline.facts() {
        match fact {
            Fact::Event(_) => (plans, applied, is_edited) = (Vec::new(), Vec::new(), false),
            Fact::Planned(plan) => plans.push(plan),
            Fact::Ended(apply) => {
                plans.push(&apply.plan);
                applied.extend(apply.changes.iter().map(|applied| &applied.change.address));
            }
            Fact::Edited(_) | Fact::Moved(_) => is_edited = true,
            Fact::Settled(true)
                if !is_edited && !plans.is_empty() && plans.iter().all(|plan| plan.skips_objects()) =>
            {
                let (before, now) = (
                    &timeline.history.steps[step - 1].view,
                    &timeline.history.steps[step].view,
                );
                verdict.require(
                    now.pending.is_none() || now.is_reviewed_as_minimal,
                    step,
                    UNMARKED,
                    "",
                );
                for (address, action) in before.held.difference(&now.held) {
                    verdict.require(
                        applied.contains(&address),
                        step,
                        ENDED_HOLD,
                        format!("{action:?} {address}"),
                    );
                }
                if setup.spec.is_minimal() {
                    verdict.require(now.is_drifted || !before.is_drifted, step, CLEARED_DRIFT, "");
                    now.refresh.check_schedule(&before.refresh, false, step, verdict);
                }
            }
            _ => {}
        }
    }
}

/// Neither a check without drift nor the option itself changes a pending plan.
fn check_approvals(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    // A minimal plan of the latest commit is pending, and a full plan would be the same.
    let mut is_current = false;
    for (step, setup, fact) in timeline.facts() {
        let record = &timeline.history.steps[step];
        let (event, now) = (&record.line.event, &record.view);
        let is_check = matches!(event, Event::Wait | Event::MinimalRefresh);
        match fact {
            Fact::Event(_) => is_current &= is_check || rotation::affects_only_gate(event),
            Fact::Planned(plan) if *event == Event::Poll => {
                is_current = plan.skips_objects()
                    && !plan.may_miss_drift
                    && !setup.is_git_down
                    && setup.injection.failing.is_none();
            }
            Fact::Started(_) | Fact::Edited(_) | Fact::Settled(false) => is_current = false,
            Fact::Settled(true) if is_current && is_check => {
                let before = &timeline.history.steps[step - 1].view;
                verdict.require(now.pending == before.pending, step, NEW_DIGEST, "");
                // An edit can make an approver the author, and a check can find another writer in the replica.
                if *event == Event::Wait && !setup.spec.has_replica {
                    verdict.require(now.is_delayed || !before.is_delayed, step, VOIDED, &now.reason);
                }
            }
            Fact::Settled(true) => is_current &= now.pending.is_some(),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::refresh::POSTPONED;
    use crate::stories::single::judge::script::{breaks, keeps};

    const EDITED: &str = "minimal-refresh; change a glaze blue";

    #[test]
    fn a_plan_reads_exactly_the_objects_that_it_changes() {
        keeps(33, &format!("{EDITED}; poll: minimal a, update a"));
        breaks(33, UNREAD_CHANGE, &format!("{EDITED}; poll: minimal, update a"));
        breaks(
            33,
            UNREAD_CHANGE,
            "minimal-refresh; remove a; poll: minimal, delete a",
        );
        breaks(33, NOT_MINIMAL, &format!("{EDITED}; poll: plan, update a"));
        breaks(
            11,
            "an apply omitted a change",
            &format!("{EDITED}; remove b; poll: minimal a, update a"),
        );
    }

    #[test]
    fn drift_in_a_changed_object_needs_a_full_plan() {
        for drift in ["outside-change a finish blue", "outside-delete a"] {
            let story =
                format!("minimal-refresh; comment; poll: minimal; remove a; {drift}; poll: minimal a");
            breaks(33, NO_FALLBACK, &story);
            keeps(33, &format!("{story}, plan"));
            keeps(33, &format!("{story}, reads-first"));
            keeps(33, &format!("{story}, paused; release: plan"));
        }
    }

    #[test]
    fn the_fallback_of_a_paused_plan_may_use_its_commit() {
        let story = format!(
            "{EDITED}; poll: minimal a, paused; remove b: paused; edit-spec: paused; release: plan 1"
        );
        keeps(9, &format!("{story}, plan"));
        breaks(
            9,
            "an apply used an outdated commit",
            &format!("{story}, update a"),
        );
    }

    #[test]
    fn some_plans_read_everything() {
        for cause in [
            "reconcile:",
            "wait:",
            "stop; wait; poll; start:",
            "rotate-secret:",
            "state-remove c: edited,",
            "poll: minimal a, update a, paused; kill; start:",
        ] {
            breaks(33, NOT_FULL, &format!("{EDITED}; {cause} minimal a"));
            keeps(33, &format!("{EDITED}; {cause} plan; remove b; poll: minimal b"));
        }
        breaks(33, NOT_FULL, &format!("{EDITED}; mode destroy: minimal a"));
    }

    #[test]
    fn a_hold_ends_only_with_its_change() {
        let rejected =
            format!("freeze; {EDITED}; poll: minimal a; reject [update a]; unfreeze: held update a");
        keeps(33, &format!("{rejected}; approve [update a]: update a"));
        let reverted = format!("{rejected}; revert: held update a; poll: minimal");
        breaks(33, ENDED_HOLD, &reverted);
        keeps(33, &format!("{reverted}, held update a"));
        let repeated = format!("{reverted}; revert; comment; poll: minimal a");
        keeps(11, &repeated);
        breaks(
            3,
            "a rejected change was applied without a later approval",
            &format!("{repeated}, update a"),
        );
    }

    #[test]
    fn the_status_keeps_the_drift_and_the_next_check() {
        let story = format!("{EDITED}: drifted, next-check 1; poll: minimal a");
        keeps(33, &format!("{story}, drifted, next-check 1"));
        breaks(33, CLEARED_DRIFT, &story);
        breaks(33, POSTPONED, &format!("{story}, next-check 2"));
        breaks(33, UNMARKED, &format!("{story}, unmarked"));
    }

    #[test]
    fn an_approval_survives_a_check_without_drift() {
        let approved =
            format!("approval manual; freeze; {EDITED}; poll: minimal a; approve [update a]: delayed");
        keeps(33, &format!("{approved}; wait: plan, delayed"));
        breaks(33, VOIDED, &format!("{approved}; wait: plan"));
        breaks(33, NEW_DIGEST, &format!("{approved}; wait: plan, pending other"));
        breaks(
            33,
            NEW_DIGEST,
            &format!("{approved}; minimal-refresh: pending other"),
        );
        keeps(
            33,
            &format!("outside-delete b; {approved}; wait: plan, pending other"),
        );
    }
}
