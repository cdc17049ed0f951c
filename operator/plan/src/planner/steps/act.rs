//! Splits each change into its operations. A replacement has two.

use ashlar_addr::Mode as ResourceMode;

use super::{Facts, Op};
use crate::model::{Action, Change, Mode};

/// An operation that belongs to a change.
pub(super) struct Act<'a> {
    pub(super) op: Op,
    pub(super) part: Part,
    pub(super) change: &'a Change,
    /// The index of the change in the plan.
    pub(super) at: usize,
}

/// Determines how an operation is ordered relative to the object's dependents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// Creates, updates or reads the object, or checks its conditions.
    Make,
    /// Destroys the object before any replacement is created.
    DestroyFirst,
    /// Destroys the object after its replacement is created and its dependents are updated.
    DestroyLast,
}

/// The operations of all changes, in order.
pub(super) fn acts<'a>(facts: &Facts<'a>) -> Vec<Act<'a>> {
    let mut acts = Vec::new();
    for (at, change) in facts.changes.iter().enumerate() {
        let mut add = |op, part| acts.push(Act { op, part, change, at });
        let is_unfinished = facts.unfinished.contains(&change.address);
        match change.action {
            Action::NoOp if is_unfinished => {}
            Action::CreateThenDelete if is_unfinished => add(Op::Write(at), Part::Make),
            // The conditions may refer to objects that do change.
            Action::NoOp if facts.mode == Mode::Normal && change.is_visited(facts.sight.tree) => {
                add(Op::Assert(at), Part::Make);
            }
            // These affect only the state.
            Action::NoOp | Action::Forget => {}
            Action::Read => add(Op::Read(at), Part::Make),
            Action::Create | Action::Update | Action::ForgetThenCreate => add(Op::Write(at), Part::Make),
            Action::DeleteThenCreate => {
                add(Op::Delete(at), Part::DestroyFirst);
                add(Op::Write(at), Part::Make);
            }
            Action::CreateThenDelete => {
                add(Op::Write(at), Part::Make);
                add(Op::Delete(at), Part::DestroyLast);
            }
            // A data source stays in the state until its dependents are destroyed.
            Action::Delete if change.address.resource.resource.mode == ResourceMode::Data => {
                add(Op::Drop(at), Part::DestroyFirst);
            }
            Action::Delete => add(Op::Delete(at), destroyed(change)),
        }
    }
    acts
}

/// A deposed object has already been replaced, so it is always destroyed last.
fn destroyed(change: &Change) -> Part {
    if change.deposed.is_some() || change.create_before_destroy {
        Part::DestroyLast
    } else {
        Part::DestroyFirst
    }
}
