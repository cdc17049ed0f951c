//! The plans, applies and state edits of a history, in the order in which they happened.

mod builder;

use std::collections::BTreeMap;

use super::expected::{Cause, Expected};
use super::inventory::{Inventory, Managed};
use crate::stories::commit::{Desired, Values};
use crate::stories::event::{Account, Event};
use crate::stories::history::{Action, Change, History, Step};
use crate::stories::setup::Setup;

pub(in crate::stories) struct Timeline<'a> {
    pub(super) history: &'a History,
    /// The setup after the event of each step.
    pub(super) setups: Vec<Setup>,
    /// The inventory at the end.
    pub(super) inventory: Inventory,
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
    /// False if it failed or was stopped. The remaining fields are then empty.
    pub(super) is_complete: bool,
    /// The instances in the state, with the results of its reads.
    pub(super) managed: BTreeMap<String, Managed>,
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
    pub(super) changes: Vec<Made>,
    pub(super) has_failed: bool,
    /// The step in which a user cancelled it.
    pub(super) cancelled: Option<usize>,
    /// The operator was stopped or killed.
    pub(super) is_interrupted: bool,
    /// The latest unused approval of a plan with all of its changes.
    pub(super) approval: Option<Approval>,
}

/// A change that the provider made.
pub(super) struct Made {
    pub(super) step: usize,
    pub(super) change: Change,
    /// The instance at the address, as the plan read it and earlier changes left it.
    pub(super) instance: Option<Managed>,
}

/// A state edit that succeeded.
pub(super) struct Edit {
    pub(super) event: Event,
    /// The step of that event.
    pub(super) requested: usize,
    pub(super) addresses: Vec<String>,
    pub(super) approval: Option<Approval>,
}

#[derive(Clone, Copy)]
pub(super) struct Approval {
    pub(super) step: usize,
    /// False if only `approvedPlan` was set.
    pub(super) names_user: bool,
}

impl<'a> Timeline<'a> {
    pub(super) fn new(history: &'a History) -> Self {
        let mut timeline = builder::build(history);
        let (of_applies, of_edits) = super::approvals::assign(&timeline);
        for (apply, approval) in timeline.applies.iter_mut().zip(of_applies) {
            apply.approval = approval;
        }
        for (edit, approval) in timeline.edits.iter_mut().zip(of_edits) {
            edit.approval = approval;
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
    pub(super) fn certain(&self) -> impl Iterator<Item = &Expected> {
        self.expected.iter().filter(|change| change.is_certain)
    }

    pub(super) fn contains(&self, address: &str, action: Action) -> bool {
        self.certain()
            .any(|change| change.address == address && change.action == action)
    }

    pub(super) fn only_corrects_drift(&self) -> bool {
        !self.expected.is_empty() && self.expected.iter().all(|change| change.cause == Cause::Drift)
    }

    pub(super) fn finds_nothing(&self) -> bool {
        !self.managed.is_empty() && self.managed.values().all(|managed| managed.found.is_none())
    }
}

impl Apply {
    pub(super) fn made(&self, address: &str, action: Action) -> bool {
        self.changes
            .iter()
            .any(|made| made.change.address == address && made.change.action == action)
    }

    /// Whether it makes a deletion, or its plan contains one.
    pub(super) fn deletes(&self) -> bool {
        let made = self.changes.iter().map(|made| made.change.action);
        made.chain(self.plan.certain().map(|change| change.action))
            .any(|action| action == Action::Delete)
    }

    pub(super) fn is_complete(&self) -> bool {
        !self.has_failed && self.cancelled.is_none() && !self.is_interrupted
    }
}

impl Made {
    pub(super) fn before(&self) -> Option<&Values> {
        self.instance.as_ref()?.found.as_ref()
    }
}

impl std::fmt::Display for Apply {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let changes = Vec::from_iter(self.changes.iter().map(|made| made.change.to_string()));
        f.write_str(&changes.join(", "))
    }
}
