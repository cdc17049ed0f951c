//! Promise 11: under an automatic policy, a change is applied unless something can legitimately hold it.

use std::collections::BTreeSet;

use super::approvals::Vetoes;
use super::expected::Cause;
use super::timeline::{Fact, Plan, Timeline};
use super::{Verdict, gate, replica, retention};
use crate::stories::single::event::{DriftMode, Event, Mode};
use crate::stories::single::history::{Action, Subject};
use crate::stories::single::setup::{Binding, Credentials, Setup};

/// Everything that may hold a plan. This is a superset of the holds that the other rules require.
#[derive(Default)]
struct Obstacles {
    addresses: BTreeSet<String>,
    /// The step of the last event that added to `addresses`, or set one of the next two fields.
    since: usize,
    /// A state edit whose addresses are not known.
    may_hold_any: bool,
    is_cancelled: bool,
    /// The state was recovered, and may not have been confirmed by an apply or an empty plan.
    is_recovered: bool,
    /// The last fetch may have failed.
    is_source_doubtful: bool,
    /// The provider inputs of the last complete apply, unless they have changed since.
    inputs: Option<(Binding, Credentials)>,
    /// The last complete plan may have begun a hold on missing objects.
    may_have_lost_objects: bool,
}

pub(super) fn check(timeline: &Timeline<'_>, verdict: &mut Verdict) {
    let mut obstacles = Obstacles::default();
    let replicas = replica::statuses(timeline);
    let mut vetoes = Vetoes::default();
    let mut unapplied: Option<&Plan> = None;
    for (step, setup, fact) in timeline.facts() {
        obstacles.follow(timeline, step, fact);
        match fact {
            Fact::Event(event) => {
                vetoes.follow(event);
                let summary = "a run did not take over the lock of a killed operator";
                verdict.require(!event.view.has_awaited_dead_lock, step, summary, "");
            }
            Fact::Planned(plan) => unapplied = Some(plan),
            Fact::Started(_) | Fact::Edited(_) => unapplied = None,
            Fact::Ended(apply) if apply.is_complete() => {
                let omitted = apply
                    .plan
                    .certain()
                    .find(|change| !apply.has_applied(&change.address, change.action));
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
                    Event::Wait | Event::Variable { .. } | Event::VariableFiles { .. } => latest.is_some(),
                    _ => true,
                };
                verdict.require(
                    is_planned,
                    step,
                    "the current configuration was not planned",
                    &record.view.reason,
                );
                let pending = record.view.pending.as_ref();
                let is_waiting = !pending.is_some_and(|digest| vetoes.contains(digest))
                    && !replicas[step].may_hold_apply()
                    && unapplied.is_some_and(|plan| {
                        is_due(plan, setup, pending.is_some())
                            && !obstacles.may_hold(plan)
                            && !retention::may_hold(plan, setup, &record.view)
                    });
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
    setup.spec.mode == Mode::Manage && !setup.spec.is_suspended && setup.injection.failing.is_none()
}

/// Whether the spec and the PlanPolicy let the plan be applied without a user.
fn is_due(plan: &Plan, setup: &Setup, is_pending: bool) -> bool {
    let deletes = plan.expected.iter().any(|change| change.action == Action::Delete);
    // Such a plan drops a missing object from the state, or cannot leave ignored drift alone.
    let is_exceptional = plan.expected.iter().any(|change| {
        let has_rule = !setup.spec.ignored(&change.address).is_empty();
        change.action != Action::Update && (!change.is_certain || (has_rule && change.cause != Cause::User))
    });
    // Only the status shows that a plan without calls has not been applied.
    let changes_only_state = plan.expected.is_empty() && plan.may_change_state_without_call() && is_pending;
    let may_only_correct = !changes_only_state && plan.certain().all(|change| change.cause != Cause::User);
    (plan.certain().next().is_some() || changes_only_state)
        && gate::is_open(setup)
        && gate::is_approved(setup, &[], deletes)
        && (changes_only_state || !setup.policy.denies(deletes))
        && !is_exceptional
        && !plan.may_change_copy
        && !(may_only_correct && setup.spec.drift_mode == DriftMode::Report)
}

impl Obstacles {
    fn may_hold(&self, plan: &Plan) -> bool {
        self.may_hold_any
            || self.is_cancelled
            || self.is_recovered
            || !self.addresses.is_disjoint(&plan.addresses())
    }

    /// Whether the plan certainly ends the holds on the changes that it lacks.
    fn is_narrowed_by(&self, timeline: &Timeline<'_>, plan: &Plan) -> bool {
        timeline.setups[plan.step].spec.mode == Mode::Manage
            && plan.step > self.since
            && !plan.is_minimal
            && !self.may_have_lost_objects
    }

    fn follow(&mut self, timeline: &Timeline<'_>, step: usize, fact: Fact<'_>) {
        let setup = &timeline.setups[step];
        self.inputs.take_if(|inputs| *inputs != setup.provider_inputs());
        match fact {
            Fact::Event(event) => {
                let is_fetched = event.line.event == Event::Reconcile && !event.calls.is_empty();
                self.is_source_doubtful = setup.is_git_down || (self.is_source_doubtful && !is_fetched);
                match (&event.line.event, &event.subject) {
                    (Event::Reconcile, _) => self.is_cancelled = false,
                    (_, Subject::CancelledRun) => (self.is_cancelled, self.since) = (true, step),
                    (Event::Reject | Event::RejectPrevious, Subject::Plan(review)) => {
                        self.addresses.extend(review.addresses.iter().cloned());
                        self.since = step;
                    }
                    _ => {}
                }
            }
            Fact::Edited(edit) => match edit.event {
                Event::Taint { .. } | Event::ResolveImport | Event::ResolveAbsent => {}
                Event::Restore { .. } | Event::CliRemove { .. } => {
                    (self.may_hold_any, self.since) = (true, step)
                }
                Event::Recover => self.is_recovered = true,
                _ => self.addresses.extend(edit.addresses.iter().cloned()),
            },
            Fact::Planned(plan) if plan.is_complete => {
                self.may_have_lost_objects =
                    plan.finds_none_of_several() || (plan.misses_object() && self.inputs.is_none());
                if self.is_narrowed_by(timeline, plan) {
                    let planned = plan.addresses();
                    let may_hold_any = std::mem::take(&mut self.may_hold_any);
                    self.is_cancelled &= !planned.is_empty();
                    self.is_recovered &= !planned.is_empty() || plan.may_change_copy;
                    self.addresses = if may_hold_any {
                        planned
                    } else {
                        &self.addresses & &planned
                    };
                }
                if self.may_have_lost_objects {
                    let missing = plan.managed.iter().filter(|(_, managed)| managed.found.is_none());
                    self.addresses.extend(missing.map(|(address, _)| address.clone()));
                    self.addresses
                        .extend(plan.moved.iter().map(|moved| moved.from.clone()));
                }
            }
            Fact::Moved(moved) if self.addresses.contains(&moved.from) => {
                self.addresses.insert(moved.to.clone());
            }
            Fact::Ended(apply) if apply.is_complete() && apply.step > self.since => {
                // Any other plan leaves the holds on the other actions at an address.
                if self.is_narrowed_by(timeline, &apply.plan) {
                    for applied in &apply.changes {
                        self.addresses.remove(&applied.change.address);
                    }
                }
                self.is_recovered &= timeline.setups[apply.step].spec.mode != Mode::Manage;
                self.inputs = Some(timeline.setups[apply.step].provider_inputs());
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::stories::single::judge::script::{breaks, keeps};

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
    fn a_missing_object_waits_only_after_new_inputs_or_with_all_others() {
        let missing = "remove c; reconcile: plan, delete c; outside-delete a";
        breaks(11, WAITING, &format!("{missing}; wait: plan"));
        keeps(11, &format!("{missing}; rotate-secret: plan"));
        keeps(11, &format!("{missing}; outside-delete b; wait: plan"));
    }

    #[test]
    fn a_passing_check_needs_no_user() {
        keeps(11, "check match-deletes; remove a; reconcile: plan");
        keeps(11, "check crash; add d; reconcile: plan");
        breaks(11, WAITING, "check match-deletes; add d; reconcile: plan");
        breaks(11, WAITING, "check crash; add d; reconcile: plan; check pass");
        breaks(11, WAITING, "check crash; add d; reconcile: plan; remove-check");
    }

    #[test]
    fn an_output_and_a_move_are_applied() {
        breaks(11, WAITING, "output; reconcile: plan");
        breaks(11, WAITING, "move a d; reconcile: plan");
        keeps(
            11,
            "move a d; reconcile: plan, move; revert; reconcile: plan, delete d, create a",
        );
        keeps(
            11,
            "freeze; move a d; reconcile: plan; revert; reconcile: plan; unfreeze",
        );
    }

    #[test]
    fn only_the_rejected_digest_outlasts_its_hold() {
        let ended = "freeze; remove a; reconcile: plan; reject [delete a]; unfreeze; revert";
        breaks(11, WAITING, &format!("{ended}; add d; reconcile: plan"));
        let repeated = format!("{ended}; reconcile: plan; revert; reconcile: plan");
        keeps(11, &repeated);
        breaks(11, WAITING, &format!("{repeated}; delete-approvals"));
    }

    #[test]
    fn only_its_user_withdraws_a_rejection() {
        let rejected = "freeze; remove a; reconcile: plan; reject --as alice [delete a]; revert; reconcile: plan; \
                        revert; reconcile: plan";
        keeps(11, &format!("{rejected}; approve --as bob [delete a]; unfreeze"));
        breaks(
            11,
            WAITING,
            &format!("{rejected}; approve --as alice [delete a]; unfreeze"),
        );
    }

    #[test]
    fn a_run_takes_over_a_dead_lock() {
        let killed = "taint a: edited, plan, delete a, paused; kill; reconcile; start";
        keeps(11, &format!("{killed}: plan, create a"));
        let summary = "a run did not take over the lock of a killed operator";
        breaks(11, summary, &format!("{killed}: lock-released, plan, create a"));
    }

    #[test]
    fn the_reads_of_a_plan_may_precede_its_data_source() {
        keeps(
            11,
            "reconcile: reads-first, reads-first; remove a; reconcile: reads-first, delete a",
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
