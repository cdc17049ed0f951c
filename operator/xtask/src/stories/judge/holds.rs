//! Promises 3 to 6: after a rejection, a cancellation, a state edit or a change of account, some changes need approval.

use super::Verdict;
use super::timeline::{Fact, Plan, Timeline};
use crate::stories::event::{Account, Event, Mode, Switch};
use crate::stories::history::{Action, Subject};
use crate::stories::setup::Setup;

/// The changes that are certainly held, each with the step since which it is.
struct Holds<'a> {
    timeline: &'a Timeline<'a>,
    summary: &'static str,
    held: Vec<(String, Action, usize)>,
    /// Whether `approvedPlan` counts even if it was set before the hold began.
    accepts_earlier_digest: bool,
}

impl<'a> Holds<'a> {
    fn new(timeline: &'a Timeline<'a>, summary: &'static str) -> Self {
        Self {
            timeline,
            summary,
            held: Vec::new(),
            accepts_earlier_digest: false,
        }
    }

    fn add(&mut self, address: &str, action: Action, step: usize) {
        self.held.push((address.to_owned(), action, step));
    }

    /// Ends the holds that a plan may lack, and requires a later approval for an apply that has a held change.
    fn follow(&mut self, fact: Fact<'_>, verdict: &mut Verdict) {
        match fact {
            Fact::Planned(plan) if is_normal(self.timeline, plan) => {
                self.held
                    .retain(|(address, action, _)| plan.contains(address, *action));
                verdict.is_exercised |= !self.held.is_empty();
            }
            Fact::Started(apply) => {
                let (touched, others): (Vec<_>, _) = self.held.drain(..).partition(|(address, action, _)| {
                    apply.made(address, *action) || apply.plan.contains(address, *action)
                });
                self.held = others;
                for (address, action, since) in touched {
                    let is_approved = apply.approval.is_some_and(|approval| {
                        approval.step > since || (self.accepts_earlier_digest && !approval.names_user)
                    });
                    verdict.require(
                        is_approved,
                        apply.step,
                        self.summary,
                        format!("{action:?} {address}"),
                    );
                }
            }
            _ => {}
        }
    }

    /// Like [`Self::follow`], for the holds that `safeguards: Disabled` turns off.
    fn follow_safeguard(&mut self, setup: &Setup, fact: Fact<'_>, verdict: &mut Verdict) {
        if setup.spec.safeguards == Switch::Disabled {
            self.held.clear();
        }
        self.follow(fact, verdict);
    }
}

/// Whether the plan is complete, and makes the infrastructure match the configuration.
fn is_normal(timeline: &Timeline<'_>, plan: &Plan) -> bool {
    plan.is_complete
        && matches!(
            timeline.setups[plan.step].spec.mode,
            Mode::Manage | Mode::PlanOnly
        )
}

pub(super) fn check_rejections(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut holds = Holds::new(timeline, "a rejected change was applied without a later approval");
    holds.accepts_earlier_digest = true;
    let mut latest = None;
    for (step, _, fact) in timeline.facts() {
        match fact {
            Fact::Event(event) => {
                if let (Event::Reject | Event::RejectPrevious, Subject::Plan(review)) =
                    (&event.line.event, &event.subject)
                {
                    review
                        .changes
                        .iter()
                        .for_each(|change| holds.add(&change.address, change.action, step));
                    // The plan that replaced the rejected one may end the holds that it lacks.
                    if let (Event::RejectPrevious, Some(plan)) = (&event.line.event, latest) {
                        holds.follow(Fact::Planned(plan), verdict);
                    }
                }
            }
            Fact::Planned(plan) if plan.is_complete => latest = Some(plan),
            Fact::Ended(apply) => holds
                .held
                .retain(|(address, action, _)| !apply.made(address, *action)),
            _ => {}
        }
        holds.follow(fact, verdict);
    }
}

pub(super) fn check_cancellations(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut holds = Holds::new(timeline, "the rest of a cancelled apply resumed by itself");
    let mut last_reconcile = 0;
    for (step, setup, fact) in timeline.facts() {
        match fact {
            Fact::Event(event) if event.line.event == Event::Reconcile => {
                last_reconcile = step;
                holds.held.clear();
            }
            Fact::Ended(apply) => {
                let Some(cancelled) = apply.cancelled else {
                    continue;
                };
                let has_stopped = apply.changes.iter().all(|made| made.step < cancelled);
                verdict.require(
                    has_stopped,
                    step,
                    "a change started after its apply was cancelled",
                    apply,
                );
                let is_guarded = timeline.setups[cancelled..=step]
                    .iter()
                    .all(|setup| setup.spec.safeguards == Switch::Enabled);
                for change in apply
                    .plan
                    .certain()
                    .filter(|_| is_guarded && last_reconcile < cancelled)
                {
                    if !apply.made(&change.address, change.action) {
                        holds.add(&change.address, change.action, cancelled);
                    }
                }
            }
            _ => {}
        }
        holds.follow_safeguard(setup, fact, verdict);
    }
}

pub(super) fn check_state_edits(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut holds = Holds::new(
        timeline,
        "an object at an edited address was created or deleted without approval",
    );
    for (step, setup, fact) in timeline.facts() {
        if let Fact::Edited(edit) = fact {
            let is_exempt = matches!(
                edit.event,
                Event::Taint { .. } | Event::ResolveImport | Event::ResolveAbsent
            );
            holds
                .held
                .retain(|(address, ..)| !edit.addresses.contains(address));
            for address in edit.addresses.iter().filter(|_| !is_exempt) {
                holds.add(address, Action::Create, step);
                holds.add(address, Action::Delete, step);
            }
        }
        holds.follow_safeguard(setup, fact, verdict);
    }
}

pub(super) fn check_credentials(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut holds = Holds::new(
        timeline,
        "an object was created again in another account without approval",
    );
    // The accounts that may have been used for the last apply, or for the last plan without changes.
    let mut accepted = vec![Account::Main];
    let mut unapproved: Vec<String> = Vec::new();
    for (step, setup, fact) in timeline.facts() {
        if setup.spec.safeguards == Switch::Disabled {
            unapproved.clear();
            accepted.push(setup.credentials.account);
        }
        match fact {
            Fact::Event(event) if matches!(event.line.event, Event::Approve | Event::ApproveInSpec) => {
                // An approved plan may drop the objects without a call.
                unapproved.clear();
                accepted.push(setup.credentials.account);
            }
            Fact::Started(apply) => accepted = vec![apply.plan.account],
            Fact::Edited(edit)
                if matches!(
                    edit.event,
                    Event::Import { .. } | Event::ResolveImport | Event::Restore { .. }
                ) =>
            {
                accepted.push(setup.credentials.account);
            }
            Fact::Planned(plan) if plan.is_complete => {
                for address in plan.lost.iter().filter(|address| unapproved.contains(address)) {
                    verdict.require(
                        false,
                        step,
                        "an object in another account left the state without approval",
                        address,
                    );
                }
                // A user who approves dropping the objects accepts the new account.
                holds.held.retain(|(address, ..)| !plan.lost.contains(address));
                unapproved.retain(|address| plan.misplaced.contains(address));
                if !plan.finds_nothing() && !plan.managed.is_empty() {
                    holds.held.clear();
                }
                if plan.finds_nothing() && !accepted.contains(&plan.account) {
                    verdict.is_exercised = true;
                    unapproved.clone_from(&plan.misplaced);
                    plan.misplaced
                        .iter()
                        .for_each(|address| holds.add(address, Action::Create, plan.step));
                } else if plan.certain().next().is_none() {
                    accepted.push(plan.account);
                }
            }
            _ => {}
        }
        holds.follow_safeguard(setup, fact, verdict);
    }
}

#[cfg(test)]
mod tests;
