//! The plans, applies and state edits of a history, in the order in which they happened.

mod builder;
mod fallback;
mod refresh;

use std::collections::{BTreeMap, BTreeSet};

use super::expected::{Cause, Expected};
use super::inventory::{Inventory, Managed};
use crate::stories::single::commit::{Desired, LIST_KEYS, Move, OUTPUT, Values};
use crate::stories::single::event::{Account, Event};
use crate::stories::single::history::{Action, Change, History, Step};
use crate::stories::single::lifecycle::{ACTION, ADOPTED, Lifecycle};
use crate::stories::single::setup::{Binding, Setup};
use crate::stories::team::User;

pub(in crate::stories::single) struct Timeline<'a> {
    pub(super) history: &'a History,
    /// The setup after the event of each step.
    pub(super) setups: Vec<Setup>,
    /// The inventory at the end.
    pub(super) inventory: Inventory,
    pub(super) failed_edits: Vec<FailedEdit>,
    entries: Vec<(usize, Entry)>,
    plans: Vec<Plan>,
    applies: Vec<Apply>,
    edits: Vec<Edit>,
}

#[derive(Clone, Copy)]
pub(super) enum Fact<'a> {
    Event(&'a Step),
    /// A plan has ended.
    Planned(&'a Plan),
    /// An apply has started. It has all the changes that it will make.
    Started(&'a Apply),
    Ended(&'a Apply),
    Edited(&'a Edit),
    /// The move of a plan was saved.
    Moved(&'a Move),
    /// The step is over. `true` if the operator is running and has nothing to wait for: no paused call, lock, Operation
    /// or uncertain change.
    Settled(bool),
}

/// A fact, with an index in place of each reference.
enum Entry {
    Event,
    Planned(usize),
    Started(usize),
    Ended(usize),
    Edited(usize),
    Moved(Move),
    Settled(bool),
}

/// A plan of the configuration. The plan of an Operation is not one.
#[derive(Clone, Default)]
pub(super) struct Plan {
    /// The step in which it started.
    pub(super) step: usize,
    pub(super) account: Account,
    /// The configuration, as the plan evaluated it.
    pub(super) desired: Desired,
    pub(super) lifecycle: Lifecycle,
    /// False if it failed or was stopped. The remaining fields are then empty.
    pub(super) is_complete: bool,
    /// The `moved` block, if it applies to an instance. The fields below have the new address.
    pub(super) moved: Option<Move>,
    /// The `import` block applies. Its object is not in `managed`.
    pub(super) imports: bool,
    pub(super) may_change_output: bool,
    /// It may create or delete the `terraform_data`, which is a user's change to an object.
    pub(super) may_change_copy: bool,
    /// It missed an object, and certainly used another account than the last accepted plan.
    pub(super) is_in_wrong_account: bool,
    /// The instances in the state, with the results of its reads.
    pub(super) managed: BTreeMap<String, Managed>,
    /// The IDs of the instances that it did not read. For those, `managed` has the result of an earlier read.
    pub(super) skipped: BTreeSet<String>,
    /// It skipped an object, or the status calls it minimal although it had to read them all.
    pub(super) is_minimal: bool,
    /// A skipped object may differ from the state.
    pub(super) may_miss_drift: bool,
    pub(super) expected: Vec<Expected>,
    /// The addresses whose objects it did not find because they are in the other account.
    pub(super) misplaced: Vec<String>,
    /// The addresses of earlier plans' `misplaced` that have left the state without a request.
    pub(super) lost: Vec<String>,
}

#[derive(Default)]
pub(super) struct Apply {
    /// The step in which it started.
    pub(super) step: usize,
    /// The last complete plan before it.
    pub(super) plan: Plan,
    pub(super) changes: Vec<AppliedChange>,
    /// The IDs of the objects whose destroy actions succeeded.
    pub(super) invoked: Vec<String>,
    pub(super) has_failed: bool,
    /// The step in which a user cancelled it.
    pub(super) cancelled: Option<usize>,
    /// The operator was stopped or killed.
    pub(super) is_interrupted: bool,
    /// The unused approvals of plans with all of its changes.
    pub(super) approvals: Vec<Approval>,
}

/// A change that the provider carried out.
pub(super) struct AppliedChange {
    pub(super) step: usize,
    pub(super) change: Change,
    /// The instance at the address, as the plan read it and earlier changes left it.
    pub(super) instance: Option<Managed>,
    /// The number of destroy actions that the apply had run for the object.
    pub(super) invocations: usize,
}

/// A state edit that succeeded.
pub(super) struct Edit {
    pub(super) event: Event,
    /// The step of that event.
    pub(super) requested: usize,
    pub(super) addresses: Vec<String>,
    pub(super) approvals: Vec<Approval>,
}

/// An Operation that did not edit the state.
pub(super) struct FailedEdit {
    pub(super) requested: usize,
    /// The step in which it failed.
    pub(super) step: usize,
    /// The inventory at that time.
    pub(super) inventory: Inventory,
}

#[derive(Clone, Copy)]
pub(super) struct Approval {
    pub(super) step: usize,
    pub(super) user: User,
    /// The provider inputs of the plan that the user saw.
    pub(super) binding: Option<Binding>,
    /// False for `approvedPlan`.
    pub(super) names_user: bool,
    /// It is the current `approvedPlan`, and has the digest of the applied plan.
    pub(super) is_in_spec: bool,
}

impl<'a> Timeline<'a> {
    pub(super) fn new(history: &'a History) -> Self {
        let mut timeline = Self::without_approvals(history);
        let (of_applies, of_edits) = super::approvals::assign(&timeline);
        for (apply, approvals) in timeline.applies.iter_mut().zip(of_applies) {
            apply.approvals = approvals;
        }
        for (edit, approvals) in timeline.edits.iter_mut().zip(of_edits) {
            edit.approvals = approvals;
        }
        timeline
    }

    /// The timeline in which no apply or state edit has an approval.
    pub(super) fn without_approvals(history: &'a History) -> Self {
        let mut timeline = builder::build(history);
        for index in super::accounts::wrong_plans(&timeline) {
            timeline.plans[index].is_in_wrong_account = true;
        }
        timeline
    }

    /// Each fact, with its step and the setup at that time.
    pub(super) fn facts(&self) -> impl Iterator<Item = (usize, &Setup, Fact<'_>)> {
        self.entries.iter().map(|(step, entry)| {
            let fact = match *entry {
                Entry::Event => Fact::Event(&self.history.steps[*step]),
                Entry::Planned(index) => Fact::Planned(&self.plans[index]),
                Entry::Started(index) => Fact::Started(&self.applies[index]),
                Entry::Ended(index) => Fact::Ended(&self.applies[index]),
                Entry::Edited(index) => Fact::Edited(&self.edits[index]),
                Entry::Moved(ref moved) => Fact::Moved(moved),
                Entry::Settled(is_free) => Fact::Settled(is_free),
            };
            (*step, &self.setups[*step], fact)
        })
    }

    pub(super) fn plans(&self) -> &[Plan] {
        &self.plans
    }

    pub(super) fn applies(&self) -> &[Apply] {
        &self.applies
    }
}

impl Plan {
    pub(super) fn skips_objects(&self) -> bool {
        !self.skipped.is_empty()
    }

    pub(super) fn certain(&self) -> impl Iterator<Item = &Expected> {
        self.expected.iter().filter(|change| change.is_certain)
    }

    pub(super) fn contains(&self, address: &str, action: Action) -> bool {
        self.certain()
            .any(|change| change.address == address && change.action == action)
    }

    /// Whether it changes objects, and only because of drift. It may also move or import an instance, or change the output.
    pub(super) fn has_only_drift_changes(&self) -> bool {
        !self.may_change_copy
            && !self.expected.is_empty()
            && self.expected.iter().all(|change| change.cause == Cause::Drift)
    }

    pub(super) fn only_corrects_drift(&self) -> bool {
        self.has_only_drift_changes() && !self.may_change_state_without_call()
    }

    pub(super) fn may_change_state_without_call(&self) -> bool {
        self.moved.is_some() || self.imports || self.may_change_output
    }

    /// The address in this plan of the instance that the state has at `address`.
    pub(super) fn address_of<'a>(&'a self, address: &'a str) -> &'a str {
        let moved = self.moved.as_ref().filter(|moved| moved.from == address);
        moved.map_or(address, |moved| &moved.to)
    }

    /// The inverse of [`Self::address_of`].
    pub(super) fn stored_address_of<'a>(&'a self, address: &'a str) -> &'a str {
        let moved = self.moved.as_ref().filter(|moved| moved.to == address);
        moved.map_or(address, |moved| &moved.from)
    }

    /// Every address and output that it may change, and the action that it may invoke.
    pub(super) fn addresses(&self) -> BTreeSet<String> {
        let changed = self.expected.iter().map(|change| change.address.clone());
        let moved = self
            .moved
            .clone()
            .into_iter()
            .flat_map(|moved| [moved.from, moved.to]);
        let output = self.may_change_output.then(|| OUTPUT.to_owned());
        let imported = self.imports.then(|| ADOPTED.to_owned());
        let invokes = self
            .expected
            .iter()
            .any(|change| self.triggers_action(&change.address, change.action));
        let action = invokes.then(|| ACTION.to_owned());
        changed
            .chain(moved)
            .chain(output)
            .chain(imported)
            .chain(action)
            .collect()
    }

    /// Whether the destroy action must precede a change. A removed resource block takes its trigger with it.
    pub(super) fn triggers_action(&self, address: &str, action: Action) -> bool {
        let is_declared = self.desired.contains_key(address) || LIST_KEYS.contains(&address);
        self.lifecycle.has_destroy_actions && action == Action::Delete && is_declared && address != ADOPTED
    }

    pub(super) fn misses_object(&self) -> bool {
        self.managed.values().any(|managed| managed.found.is_none())
    }

    pub(super) fn finds_none_of_several(&self) -> bool {
        self.managed.len() > 1 && self.managed.values().all(|managed| managed.found.is_none())
    }
}

impl Apply {
    pub(super) fn has_applied(&self, address: &str, action: Action) -> bool {
        self.changes
            .iter()
            .any(|applied| applied.change.address == address && applied.change.action == action)
    }

    /// Whether it deletes an object, or its plan contains a deletion.
    pub(super) fn deletes(&self) -> bool {
        let applied = self.changes.iter().map(|applied| applied.change.action);
        applied
            .chain(self.plan.certain().map(|change| change.action))
            .any(|action| action == Action::Delete)
    }

    pub(super) fn is_complete(&self) -> bool {
        !self.has_failed && self.cancelled.is_none() && !self.is_interrupted
    }
}

impl AppliedChange {
    pub(super) fn before(&self) -> Option<&Values> {
        self.instance.as_ref()?.found.as_ref()
    }
}

impl std::fmt::Display for Apply {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let changes = Vec::from_iter(self.changes.iter().map(|applied| applied.change.to_string()));
        f.write_str(&changes.join(", "))
    }
}
