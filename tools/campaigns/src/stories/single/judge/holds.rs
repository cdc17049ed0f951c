//! Promises 3 to 6: after a rejection, a cancellation, a state edit or a change of account, some changes need approval.

use super::Verdict;
use super::timeline::{Apply, Fact, Plan, Timeline};
use crate::stories::single::event::{Event, Mode, Switch};
use crate::stories::single::history::{Action, Review, Subject};
use crate::stories::single::setup::Setup;

/// The changes that are certainly held.
struct Holds<'a> {
    timeline: &'a Timeline<'a>,
    summary: &'static str,
    held: Vec<Held>,
}

struct Held {
    address: String,
    action: Action,
    /// The step in which the hold began.
    since: usize,
}

impl Held {
    /// Whether `contains` is true for the change. A held update also holds the creation.
    fn is_in(&self, plan: &Plan, contains: impl Fn(&str, Action) -> bool) -> bool {
        let address = plan.address_of(&self.address);
        contains(address, self.action) || (self.action == Action::Update && contains(address, Action::Create))
    }

    fn is_planned(&self, plan: &Plan) -> bool {
        self.is_in(plan, |address, action| plan.contains(address, action))
    }

    fn is_applied(&self, apply: &Apply) -> bool {
        self.is_in(&apply.plan, |address, action| apply.has_applied(address, action))
    }
}

impl<'a> Holds<'a> {
    fn new(timeline: &'a Timeline<'a>, summary: &'static str) -> Self {
        Self {
            timeline,
            summary,
            held: Vec::new(),
        }
    }

    fn add(&mut self, address: &str, action: Action, since: usize) {
        let address = address.to_owned();
        self.held.push(Held {
            address,
            action,
            since,
        });
    }

    /// Ends the holds that are applied or that a plan may lack, and requires approval for an apply that has a held change.
    fn follow(&mut self, fact: Fact<'_>, verdict: &mut Verdict) {
        match fact {
            Fact::Planned(plan) => {
                let is_ending = ends_holds(self.timeline, plan);
                self.held.retain(|held| !is_ending || held.is_planned(plan));
                verdict.is_exercised |= self.held.iter().any(|held| held.is_planned(plan));
            }
            Fact::Started(apply) => {
                for held in self
                    .held
                    .iter()
                    .filter(|held| held.is_applied(apply) || held.is_planned(&apply.plan))
                {
                    let mut approvals = apply.approvals.iter();
                    let is_approved =
                        approvals.any(|approval| approval.step > held.since || approval.is_in_spec);
                    let detail = format!("{:?} {}", held.action, held.address);
                    verdict.require(is_approved, apply.step, self.summary, detail);
                }
            }
            Fact::Ended(apply) => self.held.retain(|held| !held.is_applied(apply)),
            Fact::Moved(moved) => self.follow_move(&moved.from, &moved.to),
            Fact::Edited(edit) => {
                if let Event::StateMove { from, to } = &edit.event {
                    self.follow_move(from, to);
                }
            }
            Fact::Event(_) | Fact::Settled(_) => {}
        }
    }

    fn follow_move(&mut self, from: &str, to: &str) {
        for held in self.held.iter_mut().filter(|held| held.address == from) {
            to.clone_into(&mut held.address);
        }
    }

    /// Holds the changes of a plan that is rejected in `step`, unless a later plan lacked them.
    fn add_rejected(&mut self, review: &Review, step: usize, verdict: &mut Verdict) {
        let mut rejected = Self::new(self.timeline, self.summary);
        for change in &review.changes {
            rejected.add(&change.address, change.action, step);
        }
        let mut earlier = self.timeline.history.steps[..step].iter();
        let last_pending = earlier.rposition(|step| step.view.pending.as_ref() == Some(&review.digest));
        for (index, _, fact) in self.timeline.facts() {
            if last_pending.is_some_and(|last| last < index)
                && index < step
                && matches!(fact, Fact::Planned(_))
            {
                rejected.follow(fact, verdict);
            }
        }
        self.held.append(&mut rejected.held);
    }

    /// Like [`Self::follow`], for the holds that `safeguards: Disabled` turns off.
    fn follow_safeguard(&mut self, setup: &Setup, fact: Fact<'_>, verdict: &mut Verdict) {
        if setup.spec.safeguards == Switch::Disabled {
            self.held.clear();
        }
        self.follow(fact, verdict);
    }
}

/// Whether the plan ends the holds on the changes that it lacks.
fn ends_holds(timeline: &Timeline<'_>, plan: &Plan) -> bool {
    plan.is_complete
        && !plan.skips_objects()
        && !plan.is_in_wrong_account
        && timeline.setups[plan.step].spec.mode == Mode::Manage
}

pub(super) fn check_rejections(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut holds = Holds::new(timeline, "a rejected change was applied without a later approval");
    for (step, _, fact) in timeline.facts() {
        if let Fact::Event(event) = fact
            && let (Event::Reject | Event::RejectPrevious, Subject::Plan(review)) =
                (&event.line.event, &event.subject)
            && !is_withdrawn(timeline, review, step)
        {
            holds.add_rejected(review, step, verdict);
        }
        holds.follow(fact, verdict);
    }
}

/// Whether the user approved the rejected plan before an operator could see the rejection.
fn is_withdrawn(timeline: &Timeline<'_>, rejected: &Review, step: usize) -> bool {
    let steps = timeline.history.steps.iter().zip(&timeline.setups).skip(step);
    steps
        .take_while(|(_, setup)| setup.is_operator_down)
        .any(|(later, _)| {
            later.line.event == Event::Approve
                && later.line.user == timeline.history.steps[step].line.user
                && matches!(&later.subject, Subject::Plan(review) if review.digest == rejected.digest)
        })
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
                let has_stopped = apply.changes.iter().all(|applied| applied.step < cancelled);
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
                    if !apply.has_applied(&change.address, change.action) {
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
        holds.follow_safeguard(setup, fact, verdict);
        if let Fact::Edited(edit) = fact {
            // A recovery has a promise of its own.
            let is_exempt = matches!(
                edit.event,
                Event::Taint { .. } | Event::ResolveImport | Event::ResolveAbsent | Event::Recover
            );
            holds.held.retain(|held| !edit.addresses.contains(&held.address));
            for address in edit
                .addresses
                .iter()
                .filter(|_| !is_exempt && setup.spec.safeguards == Switch::Enabled)
            {
                holds.add(address, Action::Create, step);
                holds.add(address, Action::Delete, step);
            }
        }
    }
}

pub(super) fn check_credentials(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut holds = Holds::new(
        timeline,
        "an object that may be in another account was created again without approval",
    );
    // The objects that must not leave the state.
    let mut unapproved: Vec<String> = Vec::new();
    // An interrupted deletion can explain a missing object.
    let mut was_interrupted = false;
    for (step, setup, fact) in timeline.facts() {
        if setup.spec.safeguards == Switch::Disabled {
            unapproved.clear();
        }
        match fact {
            // An approved plan may drop the objects without a call.
            Fact::Event(event) if matches!(event.line.event, Event::Approve | Event::ApproveInSpec) => {
                unapproved.clear()
            }
            Fact::Ended(apply) => was_interrupted |= !apply.is_complete(),
            Fact::Planned(plan) if plan.is_complete && !plan.skips_objects() => {
                for address in plan.lost.iter().filter(|address| unapproved.contains(address)) {
                    verdict.require(
                        false,
                        step,
                        "an object in another account left the state without approval",
                        address,
                    );
                }
                unapproved.retain(|address| plan.misplaced.contains(address));
                if plan.is_in_wrong_account {
                    verdict.is_exercised = true;
                    holds.held.retain(|held| {
                        let managed = plan.managed.get(plan.address_of(&held.address));
                        managed.is_none_or(|managed| managed.found.is_none())
                    });
                    unapproved.clone_from(&plan.misplaced);
                    for address in &plan.misplaced {
                        holds.add(plan.stored_address_of(address), Action::Create, plan.step);
                    }
                } else if plan.finds_none_of_several() && !was_interrupted {
                    // An approval outlasts a repetition of the plan.
                    for address in plan
                        .managed
                        .keys()
                        .filter(|address| plan.contains(address, Action::Create))
                    {
                        holds.add(plan.stored_address_of(address), Action::Create, 0);
                    }
                } else {
                    // No plan can find an object that has left the state, so its creation stays held.
                    holds
                        .held
                        .retain(|held| !plan.managed.contains_key(plan.address_of(&held.address)));
                }
            }
            _ => {}
        }
        holds.follow_safeguard(setup, fact, verdict);
    }
}

#[cfg(test)]
mod tests;
