//! Divides the provider's calls into plans and applies, and keeps the inventory current.

use std::collections::{BTreeMap, BTreeSet};

use super::{Apply, Edit, Entry, Made, Plan, Timeline};
use crate::stories::commit::Values;
use crate::stories::event::{Event, Mode};
use crate::stories::history::{Action, Call, Change, History, Step, Subject};
use crate::stories::judge::expected;
use crate::stories::judge::inventory::{Inventory, Managed, Record};
use crate::stories::setup::Setup;

struct Builder<'a> {
    timeline: Timeline<'a>,
    step: usize,
    run: Option<Run>,
    /// The step of the Operation that is waiting to edit the state.
    requested_edit: Option<usize>,
    is_locked: bool,
}

enum Run {
    /// A plan, and the results of its reads by ID.
    Plan(Plan, BTreeMap<String, Option<Values>>),
    /// The last of the timeline's applies. `true` if its last call succeeded.
    Apply(bool),
}

pub(super) fn build(history: &History) -> Timeline<'_> {
    let mut builder = Builder {
        timeline: Timeline {
            history,
            setups: Vec::new(),
            inventory: Inventory::default(),
            entries: Vec::new(),
            plans: Vec::new(),
            applies: Vec::new(),
            edits: Vec::new(),
        },
        step: 0,
        run: None,
        requested_edit: None,
        is_locked: false,
    };
    let mut setup = Setup::new();
    for (index, step) in history.steps.iter().enumerate() {
        setup = setup.after(&step.line.event);
        builder.timeline.setups.push(setup.clone());
        builder.step = index;
        builder.follow_event(step, &setup);
        builder.follow_calls(step);
        let is_waiting = step.view.is_paused || builder.is_locked || builder.requested_edit.is_some();
        let is_free =
            !is_waiting && !setup.is_operator_down && builder.timeline.inventory.uncertain.is_empty();
        builder.push(Entry::Settled(is_free));
    }
    builder.timeline
}

impl Builder<'_> {
    fn push(&mut self, entry: Entry) {
        self.timeline.entries.push((self.step, entry));
    }

    fn follow_event(&mut self, step: &Step, setup: &Setup) {
        self.push(Entry::Event);
        let event = &step.line.event;
        self.timeline
            .inventory
            .change_outside(event, &step.subject, setup);
        match event {
            Event::Lock => self.is_locked = true,
            Event::ForceUnlock => self.is_locked = false,
            Event::DeleteOperations => self.requested_edit = None,
            Event::CliRemove { .. } => self.edit(self.step),
            _ if event.is_edit_operation() => self.requested_edit = Some(self.step),
            _ => {}
        }
        let is_cancelled = matches!(step.subject, Subject::CancelledRun);
        let is_interrupted = matches!(event, Event::Stop | Event::Kill);
        match (&mut self.run, self.timeline.applies.last_mut()) {
            (Some(Run::Plan(plan, _)), _) if is_cancelled || is_interrupted => plan.is_complete = false,
            (Some(Run::Apply(has_succeeded)), Some(apply)) => {
                apply.cancelled = apply.cancelled.or(is_cancelled.then_some(self.step));
                apply.is_interrupted |= is_interrupted;
                if *event == Event::Kill {
                    let unanswered = apply.changes.last().filter(|_| *has_succeeded);
                    lose_response(&mut self.timeline.inventory, unanswered);
                }
            }
            _ => {}
        }
    }

    /// A paused run ends first. A waiting Operation comes next, before any other run.
    fn follow_calls(&mut self, step: &Step) {
        let is_continued = |call: &&Call| match self.run {
            Some(Run::Plan(..)) => matches!(call, Call::Read { .. } | Call::ReadFailed),
            Some(Run::Apply(_)) => matches!(call, Call::Change { .. } | Call::ChangeFailed),
            None => false,
        };
        let (rest, later) = step
            .calls
            .split_at(step.calls.iter().take_while(is_continued).count());
        rest.iter().for_each(|call| self.follow_call(call));
        if let Some(has_succeeded) = step.view.edit_succeeded {
            self.end_run();
            if let Some(requested) = self.requested_edit.take().filter(|_| has_succeeded) {
                self.edit(requested);
            }
        }
        later.iter().for_each(|call| self.follow_call(call));
        if !step.view.is_paused {
            self.end_run();
        }
    }

    fn follow_call(&mut self, call: &Call) {
        match (call, &mut self.run) {
            (Call::Plan { account, desired }, _) => {
                self.end_run();
                let plan = Plan {
                    step: self.step,
                    account: *account,
                    desired: desired.clone(),
                    is_complete: true,
                    ..Plan::default()
                };
                self.run = Some(Run::Plan(plan, BTreeMap::new()));
            }
            (Call::Import, _) => self.end_run(),
            (Call::Read { id, found }, Some(Run::Plan(_, reads))) => {
                drop(reads.insert(id.clone(), found.clone()))
            }
            (Call::ReadFailed, Some(Run::Plan(plan, _))) => plan.is_complete = false,
            (Call::Read { .. } | Call::ReadFailed, _) => {}
            (Call::Change { .. } | Call::ChangeFailed, run) => {
                if !matches!(run, Some(Run::Apply(_))) {
                    self.start_apply();
                }
                self.run = Some(Run::Apply(matches!(call, Call::Change { .. })));
                self.follow_change(call);
            }
        }
    }

    fn start_apply(&mut self) {
        self.end_run();
        let plan = self.timeline.plans.iter().rfind(|plan| plan.is_complete);
        let plan = plan.cloned().unwrap_or_default();
        self.allow_refresh(&plan);
        self.push(Entry::Started(self.timeline.applies.len()));
        self.timeline.applies.push(Apply {
            step: self.step,
            plan,
            ..Apply::default()
        });
    }

    fn follow_change(&mut self, call: &Call) {
        let Timeline {
            applies,
            inventory,
            setups,
            ..
        } = &mut self.timeline;
        let Some(apply) = applies.last_mut() else { return };
        let Call::Change {
            action,
            id,
            address,
            after,
        } = call.clone()
        else {
            apply.has_failed = true;
            return;
        };
        let address = address
            .or_else(|| inventory.address_of(&id))
            .unwrap_or_else(|| id.clone());
        let instance = inventory.managed.get(&address).cloned();
        inventory.drop_instance(&address);
        inventory.released.remove(&id);
        inventory.objects.remove(&id);
        if let Some(values) = &after {
            let mut managed = Managed::new(&id, after.clone());
            if let Some(wanted) = apply
                .plan
                .desired
                .get(&address)
                .filter(|wanted| *wanted != values)
            {
                // The update left ignored drift alone. The state may have either value.
                managed.records[0].values = Some(wanted.clone());
                managed.allow_refresh(setups[apply.plan.step].spec.ignored(&address));
            }
            inventory.managed.insert(address.clone(), managed);
            inventory.objects.insert(id, (apply.plan.account, values.clone()));
        }
        let change = Change {
            address,
            action,
            after,
        };
        apply.changes.push(Made {
            step: self.step,
            change,
            instance,
        });
    }

    fn end_run(&mut self) {
        match self.run.take() {
            None => {}
            Some(Run::Apply(_)) => self.push(Entry::Ended(self.timeline.applies.len() - 1)),
            Some(Run::Plan(mut plan, reads)) => {
                if plan.is_complete {
                    self.complete(&mut plan, &reads);
                }
                self.push(Entry::Planned(self.timeline.plans.len()));
                self.timeline.plans.push(plan);
            }
        }
    }

    /// A complete plan reads exactly the instances in the state.
    fn complete(&mut self, plan: &mut Plan, reads: &BTreeMap<String, Option<Values>>) {
        let inventory = &mut self.timeline.inventory;
        for (address, mut managed) in inventory.managed.clone() {
            let exists = inventory.objects.get(&managed.id);
            let is_elsewhere = exists.is_some_and(|(account, _)| *account != plan.account);
            let Some(found) = reads.get(&managed.id) else {
                plan.lost
                    .extend((exists.is_some() && managed.found.is_none()).then(|| address.clone()));
                inventory.drop_instance(&address);
                continue;
            };
            plan.misplaced.extend(is_elsewhere.then(|| address.clone()));
            managed.found.clone_from(found);
            inventory.managed.insert(address, managed);
        }
        plan.managed = inventory.managed.clone();
        plan.expected = expected::changes(inventory, &plan.desired, &self.timeline.setups[plan.step].spec);
        // Such a plan may be saved or applied without a call.
        if plan.certain().next().is_none() {
            self.allow_refresh(plan);
        }
    }

    fn allow_refresh(&mut self, plan: &Plan) {
        let spec = &self.timeline.setups[plan.step].spec;
        let leaves_ignored = spec.mode != Mode::Observe && plan.only_corrects_drift();
        for (address, managed) in &mut self.timeline.inventory.managed {
            managed.allow_refresh(if leaves_ignored {
                spec.ignored(address)
            } else {
                BTreeSet::new()
            });
        }
    }

    fn edit(&mut self, requested: usize) {
        let step = &self.timeline.history.steps[requested];
        let addresses = self.timeline.inventory.edit(&step.line.event, &step.subject);
        self.push(Entry::Edited(self.timeline.edits.len()));
        let event = step.line.event.clone();
        self.timeline.edits.push(Edit {
            event,
            requested,
            addresses,
            approval: None,
        });
    }
}

/// The operator was killed before it received the response to a change, so the state lacks that change.
fn lose_response(inventory: &mut Inventory, unanswered: Option<&Made>) {
    let Some(Made { change, instance, .. }) = unanswered else {
        // A call that failed is just as uncertain to the operator, but the log does not name its address.
        inventory.uncertain.insert(String::new());
        return;
    };
    let made = inventory.managed.remove(&change.address);
    if change.action == Action::Create {
        inventory.uncertain.insert(change.address.clone());
        inventory.released.extend(made.map(|managed| managed.id));
    }
    if let Some(mut instance) = instance.clone() {
        instance.records.push(Record::default());
        inventory.managed.insert(change.address.clone(), instance);
    }
}
