//! Tracks the users who are certainly authors of the pending changes.

use std::collections::BTreeSet;

use super::timeline::{Fact, Plan, Timeline};
use crate::stories::single::commit::Desired;
use crate::stories::single::event::Event;
use crate::stories::single::setup::Setup;
use crate::stories::team::User;

#[derive(Default)]
pub(super) struct Authorship<'a> {
    /// The editors and requesters since the Workspace may last have been up to date.
    users: BTreeSet<User>,
    /// The configurations with which it may have been up to date since the last apply.
    attributed: Vec<&'a Desired>,
    /// Whether the last plan certainly has changes that are not applied.
    has_changes: bool,
}

/// The authors of one plan.
pub(super) struct Authors {
    pub(super) known: BTreeSet<User>,
    pub(super) has_unknown: bool,
}

impl<'a> Authorship<'a> {
    pub(super) fn follow(&mut self, timeline: &Timeline<'_>, step: usize, fact: Fact<'a>) {
        let (steps, setup) = (&timeline.history.steps, &timeline.setups[step]);
        match fact {
            Fact::Planned(plan) if plan.is_complete && plan.certain().next().is_some() => {
                self.has_changes = true
            }
            Fact::Planned(plan) if plan.is_complete => self.restart(plan),
            Fact::Ended(apply) if !apply.has_failed => {
                self.attributed.clear();
                self.restart(&apply.plan);
            }
            Fact::Edited(edit) if !matches!(edit.event, Event::CliRemove { .. }) => {
                self.users.insert(steps[edit.requested].line.user);
            }
            // Only a running operator sees an author before the next edit replaces the annotation.
            Fact::Settled(_)
                if self.has_changes && steps[step].view.pending.is_some() && !setup.is_operator_down =>
            {
                self.users.extend(setup.author);
            }
            _ => {}
        }
    }

    /// Notes that the Workspace may be up to date with `plan`.
    fn restart(&mut self, plan: &'a Plan) {
        self.users.clear();
        self.attributed.push(&plan.desired);
        self.has_changes = false;
    }

    pub(super) fn of_plan(&self, plan: &Plan, setup: &Setup) -> Authors {
        // Only a commit adds or removes an address, and the operator does not know who pushed it.
        let has_commit = self
            .attributed
            .iter()
            .all(|desired| desired.keys().ne(plan.desired.keys()));
        Authors {
            known: self.users.iter().copied().chain(setup.author).collect(),
            has_unknown: setup.author.is_none() || has_commit,
        }
    }
}
