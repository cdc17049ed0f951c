//! Counts a plan's changes for its summary line.

use std::fmt;

use super::is_visible;
use crate::{Action, Plan};

/// How many objects are added, changed and destroyed; a replacement is an addition and a destruction.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[expect(missing_docs, reason = "the field names are self-explanatory")]
pub struct Counts {
    pub import: usize,
    pub add: usize,
    pub change: usize,
    pub destroy: usize,
    pub forget: usize,
    pub invoke: usize,
}

impl Counts {
    /// Counts the changes that are shown to users.
    pub fn of(plan: &Plan) -> Self {
        let mut counts = Self {
            invoke: plan.invocations.len(),
            ..Self::default()
        };
        for change in plan.changes.iter().filter(|change| is_visible(change)) {
            counts.import += usize::from(change.importing.is_some());
            match change.action {
                Action::NoOp | Action::Read => {}
                Action::Forget => counts.forget += 1,
                Action::Create => counts.add += 1,
                Action::ForgetThenCreate => {
                    counts.add += 1;
                    counts.forget += 1;
                }
                Action::Update => counts.change += 1,
                Action::Delete => counts.destroy += 1,
                Action::DeleteThenCreate | Action::CreateThenDelete => {
                    counts.add += 1;
                    counts.destroy += 1;
                }
            }
        }
        counts
    }
}

/// Formats `2 to add, 1 to change, 0 to destroy.` The other counts appear only if they are not zero.
impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            import,
            add,
            change,
            destroy,
            forget,
            invoke,
        } = self;
        if *import > 0 {
            write!(f, "{import} to import, ")?;
        }
        write!(f, "{add} to add, {change} to change, {destroy} to destroy")?;
        if *forget > 0 {
            write!(f, ", {forget} to forget")?;
        }
        f.write_str(".")?;
        if *invoke > 0 {
            write!(f, " Actions: {invoke} to invoke.")?;
        }
        Ok(())
    }
}

/// Summarizes a plan in one line for a status or an event. It contains counts but no values.
pub fn summary(plan: &Plan) -> String {
    let counts = plan.summary();
    let mut notes = Vec::new();
    if counts.moves > 0 {
        notes.push(format!(" Objects moved: {}.", counts.moves));
    }
    if counts.drift > 0 {
        notes.push(format!(" Objects changed outside Ashlar: {}.", counts.drift));
    }
    if counts.outputs > 0 {
        notes.push(format!(" Outputs changed: {}.", counts.outputs));
    }
    if plan.errored {
        notes.push(" Planning did not complete.".to_owned());
    }

    format!("Plan: {}{}", Counts::of(plan), notes.concat())
}
