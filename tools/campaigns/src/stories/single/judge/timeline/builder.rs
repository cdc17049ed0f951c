//! Divides the provider's calls into plans and applies, and keeps the inventory current.

use std::collections::{BTreeMap, BTreeSet};

use super::{AppliedChange, Apply, Edit, Entry, FailedEdit, Plan, Timeline, fallback, refresh};
use crate::stories::single::commit::{Move, Values};
use crate::stories::single::event::{Event, Mode};
use crate::stories::single::history::{Action, Call, Change, History, SecretCopy, Step, Subject};
use crate::stories::single::judge::inventory::{Inventory, Managed, Record};
use crate::stories::single::setup::Setup;

struct Builder<'a> {
    timeline: Timeline<'a>,
    step: usize,
    run: Option<Run>,
    /// The step of the Operation that is waiting to edit the state.
    requested_edit: Option<usize>,
    is_locked: bool,
    /// The reads of a plan that has not read the data source yet.
    early_reads: Reads,
    /// The value of the output in the state, if it is known.
    output: Option<u64>,
    copy: SecretCopy,
}

#[derive(Default)]
struct Reads {
    /// By ID.
    results: BTreeMap<String, Option<Values>>,
    has_failed: bool,
    has_imported: bool,
    /// The step in which the run began, if it has discarded a minimal plan.
    first_step: Option<usize>,
    /// The results of that plan, which may include the first reads of this one.
    discarded: BTreeMap<String, Option<Values>>,
}

enum Run {
    Plan(Box<Plan>, Reads),
    /// The plan of an Operation, until it has read the imported object.
    Import,
    /// The last of the timeline's applies. `true` if its last change succeeded.
    Apply(bool),
}

pub(super) fn build(history: &History) -> Timeline<'_> {
    let mut builder = Builder {
        timeline: Timeline {
            history,
            setups: Vec::new(),
            inventory: Inventory::default(),
            failed_edits: Vec::new(),
            entries: Vec::new(),
            plans: Vec::new(),
            applies: Vec::new(),
            edits: Vec::new(),
        },
        step: 0,
        run: None,
        requested_edit: None,
        is_locked: false,
        early_reads: Reads::default(),
        output: None,
        copy: SecretCopy::Absent,
    };
    let mut setup = Setup::new();
    for (index, step) in history.steps.iter().enumerate() {
        setup = setup.after(&step.line);
        builder.timeline.setups.push(setup.clone());
        builder.step = index;
        builder.follow_event(step, &setup);
        builder.follow_calls(step);
        builder.follow_state(step);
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
            Some(Run::Plan(..)) => call.continues_plan(),
            Some(Run::Apply(_)) => matches!(
                call,
                Call::Change { .. } | Call::ChangeFailed | Call::Invoke { .. }
            ),
            Some(Run::Import) | None => false,
        };
        let (rest, later) = step
            .calls
            .split_at(step.calls.iter().take_while(is_continued).count());
        rest.iter().for_each(|call| self.follow_call(call));
        let later = self.follow_fallback(step, later);
        if let Some(has_succeeded) = step.view.edit_succeeded {
            self.end_run();
            match self.requested_edit.take() {
                Some(requested) if has_succeeded => self.edit(requested),
                Some(requested) => self.timeline.failed_edits.push(FailedEdit {
                    requested,
                    step: self.step,
                    inventory: self.timeline.inventory.clone(),
                }),
                None => {}
            }
        }
        // An import fails after it has read the object that a `moved` block assigns to its address.
        let is_of_import = step.view.edit_succeeded == Some(false)
            && matches!(later, [Call::Read { id, .. }, rest @ ..]
                if rest.iter().any(|call| matches!(call, Call::Read { id: again, .. } if again == id)));
        later[usize::from(is_of_import)..]
            .iter()
            .for_each(|call| self.follow_call(call));
        if !step.view.is_paused {
            self.end_run();
            self.early_reads = Reads::default();
        }
    }

    /// Follows the calls that repeat a paused plan in its run, and returns the others.
    fn follow_fallback<'c>(&mut self, step: &Step, calls: &'c [Call]) -> &'c [Call] {
        let Some(Run::Plan(paused, _)) = &self.run else {
            return calls;
        };
        let (repeated, later) = calls.split_at(fallback::length(paused, calls, step, &self.timeline.setups));
        if !repeated.is_empty() {
            self.discard_plan();
        }
        repeated.iter().for_each(|call| self.follow_call(call));
        later
    }

    /// Ends the run before a plan. A minimal plan that another plan follows immediately has no effect.
    fn begin_plan(&mut self) {
        match &self.run {
            Some(Run::Plan(plan, reads))
                if plan.step == self.step && !self.skipped(plan, reads).is_empty() =>
            {
                self.discard_plan()
            }
            _ => self.end_run(),
        }
    }

    fn discard_plan(&mut self) {
        if let Some(Run::Plan(plan, reads)) = self.run.take() {
            (self.early_reads.first_step, self.early_reads.discarded) = (Some(plan.step), reads.results);
        }
    }

    /// The IDs of the instances that a plan with minimal refresh has not read, although they are certainly in the state.
    fn skipped(&self, plan: &Plan, reads: &Reads) -> BTreeSet<String> {
        let Timeline {
            history,
            setups,
            inventory,
            ..
        } = &self.timeline;
        let stored = &history.steps[self.step].view.addresses;
        let ids = inventory.managed.values().map(|managed| managed.id.clone());
        ids.filter(|_| setups[plan.step].spec.is_minimal())
            .filter(|id| !reads.results.contains_key(id) && !reads.discarded.contains_key(id))
            .filter(|id| stored.contains_key(id) || !inventory.may_be_unmanaged(id))
            .collect()
    }

    /// A plan may have saved a move, an import, the output or the copy, or forgotten an object, without a call.
    fn follow_state(&mut self, step: &Step) {
        let previous = &self.timeline.history.steps[self.step.saturating_sub(1)];
        self.timeline
            .inventory
            .follow_lifecycle(&previous.view.addresses, &step.view.addresses);
        if step.view.is_paused {
            return;
        }
        self.output = Some(step.view.output);
        // After a kill, the copy can be in the journal until a later run ends.
        if step.view.pending.is_none() && !step.calls.is_empty() {
            self.copy = step.view.copy;
        }
        let plan = self.timeline.plans.iter().rfind(|plan| plan.is_complete);
        let is_saved = |moved: &Move| {
            let instance = self.timeline.inventory.managed.get(&moved.from);
            instance.is_some_and(|instance| step.view.addresses.get(&instance.id) == Some(&moved.to))
        };
        if let Some(moved) = plan.and_then(|plan| plan.moved.clone()).filter(is_saved) {
            self.save_move(moved);
        }
    }

    fn save_move(&mut self, moved: Move) {
        if self.timeline.inventory.can_move(&moved) {
            self.timeline.inventory.relocate(&moved.from, &moved.to);
            self.push(Entry::Moved(moved));
        }
    }

    /// A plan reads the data source and each object once, in any order.
    fn follow_call(&mut self, call: &Call) {
        match (call, &mut self.run) {
            (
                Call::Plan {
                    account,
                    configuration,
                },
                _,
            ) => {
                self.begin_plan();
                let may_change_copy = self.plan_copy(configuration.copies_secret);
                let plan = Plan {
                    step: self.early_reads.first_step.unwrap_or(self.step),
                    account: *account,
                    desired: configuration.desired.clone(),
                    lifecycle: configuration.lifecycle.clone(),
                    is_complete: true,
                    moved: configuration.moved.clone(),
                    may_change_output: self.output != Some(configuration.output),
                    may_change_copy,
                    ..Plan::default()
                };
                self.output.take_if(|_| plan.may_change_output);
                self.run = Some(Run::Plan(Box::new(plan), std::mem::take(&mut self.early_reads)));
            }
            (Call::Invoke { id }, _) => self.follow_invocation(id),
            (Call::Adopt, Some(Run::Plan(_, reads))) if !reads.has_imported => reads.has_imported = true,
            (Call::Adopt, _) => {
                self.begin_plan();
                self.early_reads.has_imported = true;
            }
            (Call::Import, _) => {
                self.end_run();
                self.run = Some(Run::Import);
            }
            (Call::Read { .. } | Call::ReadFailed, Some(Run::Import)) => self.end_run(),
            (Call::Read { id, found }, Some(Run::Plan(_, reads))) if !reads.results.contains_key(id) => {
                reads.results.insert(id.clone(), found.clone());
            }
            (Call::Read { id, found }, _) => {
                self.begin_plan();
                self.early_reads.results.insert(id.clone(), found.clone());
            }
            (Call::ReadFailed, Some(Run::Plan(_, reads))) => reads.has_failed = true,
            (Call::ReadFailed, _) => self.early_reads.has_failed = true,
            (Call::Change { .. } | Call::ChangeFailed, run) => {
                if !matches!(run, Some(Run::Apply(_))) {
                    self.start_apply();
                }
                self.run = Some(Run::Apply(matches!(call, Call::Change { .. })));
                self.follow_change(call);
            }
        }
    }

    /// Returns whether a plan may change the copy. If so, the state's copy is no longer known.
    fn plan_copy(&mut self, is_configured: bool) -> bool {
        let setup = &self.timeline.setups[self.step];
        let wanted = match is_configured && setup.spec.mode != Mode::Destroy {
            true => SecretCopy::Complete,
            false => SecretCopy::Absent,
        };
        let may_change = self.copy != wanted && setup.commits().any(|commit| commit.copies_secret);
        self.copy = if may_change { SecretCopy::Partial } else { wanted };
        may_change
    }

    fn start_apply(&mut self) {
        self.end_run();
        let plan = self.timeline.plans.iter().rfind(|plan| plan.is_complete);
        let plan = plan.cloned().unwrap_or_default();
        refresh::allow(
            &mut self.timeline.inventory,
            &plan,
            &self.timeline.setups[plan.step].spec,
        );
        if plan.imports {
            self.timeline.inventory.adopt();
        }
        self.push(Entry::Started(self.timeline.applies.len()));
        plan.moved.iter().for_each(|moved| self.save_move(moved.clone()));
        self.output.take_if(|_| plan.may_change_output);
        self.timeline.applies.push(Apply {
            step: self.step,
            plan,
            ..Apply::default()
        });
    }

    fn follow_invocation(&mut self, id: &str) {
        if !matches!(self.run, Some(Run::Apply(_))) {
            self.start_apply();
            self.run = Some(Run::Apply(false));
        }
        if let Some(apply) = self.timeline.applies.last_mut() {
            apply.invoked.push(id.to_owned());
        }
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
        let invocations = apply.invoked.iter().filter(|invoked| **invoked == id).count();
        let instance = inventory.managed.get(&address).cloned();
        inventory.drop_instance(&address);
        inventory.vanished.remove(&address);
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
                managed.allow_refresh(setups[apply.plan.step].spec.ignored(&address), false);
            }
            inventory.managed.insert(address.clone(), managed);
            inventory.objects.insert(id, (apply.plan.account, values.clone()));
        }
        let change = Change {
            address,
            action,
            after,
        };
        apply.changes.push(AppliedChange {
            step: self.step,
            change,
            instance,
            invocations,
        });
    }

    fn end_run(&mut self) {
        match self.run.take() {
            None | Some(Run::Import) => {}
            Some(Run::Apply(_)) => self.push(Entry::Ended(self.timeline.applies.len() - 1)),
            Some(Run::Plan(mut plan, reads)) => {
                plan.is_complete &= !reads.has_failed;
                if plan.is_complete {
                    plan.imports = reads.has_imported;
                    plan.skipped = self.skipped(&plan, &reads);
                    let status = &self.timeline.history.steps[self.step].view.refresh;
                    plan.is_minimal = plan.skips_objects() || status.is_minimal;
                    let results = reads.discarded.into_iter().chain(reads.results).collect();
                    let spec = &self.timeline.setups[plan.step].spec;
                    refresh::complete(&mut self.timeline.inventory, &mut plan, &results, spec);
                } else {
                    (plan.moved, plan.may_change_output) = (None, false);
                }
                self.push(Entry::Planned(self.timeline.plans.len()));
                self.timeline.plans.push(*plan);
            }
        }
    }

    fn edit(&mut self, requested: usize) {
        let step = &self.timeline.history.steps[requested];
        let addresses = self.timeline.inventory.edit(&step.line.event, &step.subject);
        let is_restore = matches!(step.line.event, Event::Restore { .. } | Event::Recover);
        if is_restore {
            (self.output, self.copy) = (None, SecretCopy::Partial);
        }
        self.timeline
            .inventory
            .doubt_vanished(|address| is_restore || addresses.iter().any(|edited| edited == address));
        self.push(Entry::Edited(self.timeline.edits.len()));
        let event = step.line.event.clone();
        self.timeline.edits.push(Edit {
            event,
            requested,
            addresses,
            approvals: Vec::new(),
        });
    }
}

/// The operator was killed before it received the response to a change, so the state lacks that change.
fn lose_response(inventory: &mut Inventory, unanswered: Option<&AppliedChange>) {
    let Some(AppliedChange { change, instance, .. }) = unanswered else {
        // A call that failed is just as uncertain to the operator, but the log does not name its address.
        inventory.uncertain.insert(String::new());
        return;
    };
    let created = inventory.managed.remove(&change.address);
    if change.action == Action::Create {
        inventory.uncertain.insert(change.address.clone());
        inventory.released.extend(created.map(|managed| managed.id));
    }
    if let Some(mut instance) = instance.clone() {
        instance.records.push(Record::default());
        inventory.managed.insert(change.address.clone(), instance);
    }
}
