//! Splits each change into its operations. A replacement has two.

use ashlar_addr::Mode as ResourceMode;

use super::StepInputs;
use crate::model::{Action, Change, Mode, Op};

/// An operation that belongs to a change.
pub(super) struct ChangeOp<'a> {
    pub(super) op: Op,
    pub(super) phase: Phase,
    pub(super) change: &'a Change,
    /// The index of the change in the plan.
    pub(super) index: usize,
}

/// Determines how an operation is ordered relative to the object's dependents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Phase {
    /// Creates, updates or reads the object, or checks its conditions.
    Write,
    /// Destroys the object before any replacement is created.
    DestroyFirst,
    /// Destroys the object after its replacement is created and its dependents are updated.
    DestroyLast,
}

/// The operations of all changes, in order.
pub(super) fn change_ops<'a>(inputs: &StepInputs<'a>) -> Vec<ChangeOp<'a>> {
    let mut change_ops = Vec::new();
    for (index, change) in inputs.changes.iter().enumerate() {
        let mut add = |op, phase| {
            change_ops.push(ChangeOp {
                op,
                phase,
                change,
                index,
            })
        };

        // An instance is *unfinished* if a part of its change is deferred, and that part gets no step. Either the
        // instance is only moved, or its replacement is created and the old object is not destroyed yet.
        let is_unfinished = inputs.unfinished.contains(&change.address);
        match change.action {
            Action::NoOp if is_unfinished => {}
            Action::CreateThenDelete if is_unfinished => add(Op::Write(index), Phase::Write),
            // An unchanged instance gets a step if it has conditions, because they may refer to objects that do change.
            Action::NoOp if inputs.mode == Mode::Normal && change.is_visited(inputs.graph_inputs.tree) => {
                add(Op::Assert(index), Phase::Write);
            }
            // These affect only the state.
            Action::NoOp | Action::Forget => {}
            Action::Read => add(Op::Read(index), Phase::Write),
            Action::Create | Action::Update | Action::ForgetThenCreate => add(Op::Write(index), Phase::Write),
            Action::DeleteThenCreate => {
                add(Op::Delete(index), Phase::DestroyFirst);
                add(Op::Write(index), Phase::Write);
            }
            Action::CreateThenDelete => {
                add(Op::Write(index), Phase::Write);
                add(Op::Delete(index), Phase::DestroyLast);
            }
            // A data source stays in the state until its dependents are destroyed.
            Action::Delete if change.address.resource.resource.mode == ResourceMode::Data => {
                add(Op::Drop(index), Phase::DestroyFirst);
            }
            Action::Delete => add(Op::Delete(index), destroy_phase(change)),
        }
    }
    change_ops
}

/// The phase of a plain deletion. A deposed object has already been replaced, so it is always destroyed last.
fn destroy_phase(change: &Change) -> Phase {
    if change.deposed.is_some() || change.create_before_destroy {
        Phase::DestroyLast
    } else {
        Phase::DestroyFirst
    }
}
