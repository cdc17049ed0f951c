//! Promise 11: under an automatic policy, a change is applied unless something can legitimately hold it.

use std::collections::BTreeSet;

use super::expected::Cause;
use super::timeline::{Fact, Plan, Timeline};
use super::{Verdict, gate};
use crate::stories::event::{DriftMode, Event, Mode, Rule};
use crate::stories::history::{Action, Subject};
use crate::stories::setup::{Credentials, Setup};

/// Everything that may hold a plan. This is a superset of what the other rules require to be held.
#[derive(Default)]
struct Obstacles {
    addresses: BTreeSet<String>,
    /// The step of the last event that added to `addresses`, or set one of the next two fields.
    since: usize,
    /// A state edit whose addresses are not known.
    may_hold_any: bool,
    is_cancelled: bool,
    /// A rejected digest can recur until the next apply.
    is_vetoed: bool,
    /// The last fetch may have failed.
    is_source_doubtful: bool,
    /// The credentials of the last complete apply, unless they have changed since.
    credentials: Option<Credentials>,
}

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut obstacles = Obstacles::default();
    let mut unapplied: Option<&Plan> = None;
    for (step, setup, fact) in timeline.facts() {
        obstacles.follow(timeline, step, fact);
        match fact {
            Fact::Planned(plan) => unapplied = Some(plan),
            Fact::Started(_) | Fact::Edited(_) => unapplied = None,
            Fact::Ended(apply) if apply.is_complete() => {
                let omitted = apply
                    .plan
                    .certain()
                    .find(|change| !apply.made(&change.address, change.action));
                let address = omitted.map(|change| change.address.as_str());
                verdict.require(
                    omitted.is_none(),
                    step,
                    "an apply omitted a change",
                    address.unwrap_or_default(),
                );
            }
            Fact::Settled(true) if is_working(setup) && !obstacles.is_source_doubtful => {
                let record = &timeline.history.steps[step];
                let latest = timeline.plans().iter().rfind(|plan| plan.step == step);
                let is_planned = match record.line.event {
                    Event::Reconcile => latest.is_some_and(|plan| plan.desired == setup.desired()),
                    Event::Wait | Event::Variable { .. } => latest.is_some(),
                    _ => true,
                };
                verdict.require(
                    is_planned,
                    step,
                    "the current configuration was not planned",
                    &record.view.reason,
                );
                let is_waiting =
                    unapplied.is_some_and(|plan| is_due(plan, setup) && !obstacles.may_hold(plan));
                verdict.require(
                    !is_waiting,
                    step,
                    "a plan was not applied although nothing held it",
                    &record.view.reason,
                );
            }
            _ => {}
        }
    }
}

fn is_working(setup: &Setup) -> bool {
    setup.spec.mode == Mode::Manage && !setup.spec.is_suspended && setup.faults.failing.is_none()
}

/// Whether the spec and the PlanPolicy let the plan be applied without a user.
fn is_due(plan: &Plan, setup: &Setup) -> bool {
    let deletes = plan.expected.iter().any(|change| change.action == Action::Delete);
    // Such a plan drops a missing object from the state, or cannot leave ignored drift alone.
    let is_exceptional = plan.expected.iter().any(|change| {
        let has_rule = !setup.spec.ignored(&change.address).is_empty();
        change.action != Action::Update && (!change.is_certain || (has_rule && change.cause != Cause::User))
    });
    let may_only_correct = plan.certain().all(|change| change.cause != Cause::User);
    plan.certain().next().is_some()
        && gate::is_open(setup)
        && gate::is_approved(setup, None, deletes)
        && !(deletes && setup.policy.rule == Rule::DenyDeletes)
        && !is_exceptional
        && !(may_only_correct && setup.spec.drift_mode == DriftMode::Report)
}

impl Obstacles {
    fn may_hold(&self, plan: &Plan) -> bool {
        self.may_hold_any
            || self.is_cancelled
            || self.is_vetoed
            || plan
                .expected
                .iter()
                .any(|change| self.addresses.contains(&change.address))
    }

    fn follow(&mut self, timeline: &Timeline<'_>, step: usize, fact: Fact<'_>) {
        let setup = &timeline.setups[step];
        self.credentials
            .take_if(|credentials| *credentials != setup.credentials);
        match fact {
            Fact::Event(event) => {
                let is_fetched = event.line.event == Event::Reconcile && !event.calls.is_empty();
                self.is_source_doubtful = setup.is_git_down || (self.is_source_doubtful && !is_fetched);
                match (&event.line.event, &event.subject) {
                    (Event::Reconcile, _) => self.is_cancelled = false,
                    (_, Subject::CancelledRun) => (self.is_cancelled, self.since) = (true, step),
                    (Event::Reject | Event::RejectPrevious, Subject::Plan(review)) => {
                        self.addresses
                            .extend(review.changes.iter().map(|change| change.address.clone()));
                        (self.is_vetoed, self.since) = (!review.is_operation || self.is_vetoed, step);
                    }
                    _ => {}
                }
            }
            Fact::Edited(edit) => match edit.event {
                Event::Taint { .. } | Event::ResolveImport | Event::ResolveAbsent => {}
                Event::Restore { .. } | Event::CliRemove { .. } => {
                    (self.may_hold_any, self.since) = (true, step)
                }
                _ => self.addresses.extend(edit.addresses.iter().cloned()),
            },
            Fact::Planned(plan) if plan.is_complete => {
                if timeline.setups[plan.step].spec.mode == Mode::Manage
                    && plan.step > self.since
                    && !plan.finds_nothing()
                {
                    let planned =
                        BTreeSet::from_iter(plan.expected.iter().map(|change| change.address.clone()));
                    let may_hold_any = std::mem::take(&mut self.may_hold_any);
                    self.is_cancelled &= !planned.is_empty();
                    self.addresses = if may_hold_any {
                        planned
                    } else {
                        &self.addresses & &planned
                    };
                }
                if plan.finds_nothing() && self.credentials.is_none() {
                    self.addresses.extend(plan.managed.keys().cloned());
                }
            }
            Fact::Started(_) => self.is_vetoed = false,
            Fact::Ended(apply) if apply.is_complete() && apply.step > self.since => {
                self.addresses.retain(|address| {
                    apply.changes.iter().all(|made| made.change.address != *address)
                        || apply.plan.step <= self.since
                });
                self.credentials = Some(timeline.setups[apply.step].credentials);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::judge::script::{breaks, keeps};

    const WAITING: &str = "a plan was not applied although nothing held it";

    #[test]
    fn ordinary_work_is_applied() {
        keeps(
            11,
            "remove a; reconcile: plan, delete a; revert; reconcile: plan, create a",
        );
        breaks(11, WAITING, "remove a; reconcile: plan");
        breaks(11, WAITING, "outside-change a glaze blue; wait: plan");
        breaks(11, WAITING, "freeze; add d; reconcile: plan; unfreeze");
        breaks(11, WAITING, "taint a: edited, plan");
        breaks(
            11,
            "the current configuration was not planned",
            "remove a; reconcile: plan 0",
        );
        breaks(
            11,
            "an apply omitted a change",
            "remove a; remove b; reconcile: plan, delete a",
        );
    }

    #[test]
    fn a_hold_delays_only_its_own_changes() {
        keeps(11, "state-remove a: edited, plan");
        keeps(11, "credentials other: plan");
        keeps(11, "drift-mode report; outside-change a glaze blue; wait: plan");
        keeps(
            11,
            "freeze; remove a; reconcile: plan; reject [delete a]; unfreeze",
        );
        breaks(
            11,
            WAITING,
            "suspend; rename a d; add e; state-move a d: edited; resume: plan",
        );
    }
}
