//! What the users have declared and approved, and what the provider and the statuses show. Pure.

use std::collections::{BTreeMap, BTreeSet};

use super::event::{Event, Line, Stack};
use crate::stories::team::User;

#[derive(Clone, Default)]
pub(super) struct Situation {
    /// A deleted stack remains here, so that its versions are never repeated.
    pub(super) intents: BTreeMap<Stack, Intent>,
    pub(super) hanging: BTreeSet<Stack>,
    pub(super) has_quota: bool,
    /// The existing Workspaces.
    pub(super) workspaces: BTreeMap<Stack, Workspace>,
    /// The `glaze` of each existing object.
    pub(super) objects: BTreeMap<Stack, Vec<String>>,
}

#[derive(Clone, Default)]
pub(super) struct Intent {
    pub(super) version: usize,
    pub(super) is_deleted: bool,
    /// The users whose changes are not applied yet.
    pub(super) authors: BTreeSet<User>,
    /// The users who have approved since the last change.
    pub(super) approvers: BTreeSet<User>,
}

#[derive(Clone, Default)]
pub(super) struct Workspace {
    pub(super) reason: String,
    /// The digest of the plan that awaits approval.
    pub(super) pending: Option<String>,
}

impl Intent {
    /// The `glaze` that the object should have, if it should exist.
    pub(super) fn glaze(&self) -> Option<String> {
        (!self.is_deleted).then(|| format!("v{}", self.version))
    }

    fn change(&mut self, user: User) {
        self.authors.insert(user);
        self.approvers.clear();
    }
}

impl Situation {
    /// The situation that the line asks for, or `None` if its event does not apply.
    pub(super) fn after(&self, line: &Line) -> Option<Self> {
        let mut next = self.clone();
        let is_deleted = |stack| self.intents.get(stack).is_none_or(|intent| intent.is_deleted);
        let is_being_deleted = |stack| is_deleted(stack) && self.workspaces.contains_key(stack);
        let is_idle = |stack| !self.hanging.contains(stack);
        let pending = |stack| {
            self.workspaces
                .get(stack)
                .is_some_and(|found| found.pending.is_some())
        };

        let applies = match &line.event {
            Event::Begin => false,
            Event::Edit { stacks, .. } => {
                for stack in stacks {
                    let intent = next.intents.entry(*stack).or_default();
                    intent.change(line.user);
                    intent.version += 1;
                    intent.is_deleted = false;
                }
                !stacks.iter().any(is_being_deleted)
            }
            Event::Approve { stack } => {
                next.intents.get_mut(stack)?.approvers.insert(line.user);
                pending(stack) && is_idle(stack)
            }
            Event::Delete { stack, .. } => {
                let intent = next.intents.get_mut(stack)?;
                // The destroy applies none of the earlier edits.
                intent.authors.clear();
                intent.change(line.user);
                intent.is_deleted = true;
                !is_deleted(stack) && is_idle(stack)
            }
            Event::Check { drift: None, .. } => !self.workspaces.is_empty(),
            Event::Check {
                drift: Some(stack), ..
            } => {
                next.intents.get_mut(stack)?.approvers.clear();
                self.objects.contains_key(stack) && !pending(stack) && is_idle(stack)
            }
            // A hanging run would use up the quota.
            Event::Hang { stack } => {
                !self.has_quota && !is_being_deleted(stack) && next.hanging.insert(*stack)
            }
            Event::Release => !std::mem::take(&mut next.hanging).is_empty(),
            Event::Quota => {
                next.has_quota = !self.has_quota;
                self.hanging.is_empty()
            }
            Event::Kill | Event::Restart => true,
        };
        applies.then_some(next)
    }

    /// Whether the stack's objects are as declared.
    pub(super) fn is_converged(&self, stack: Stack) -> bool {
        let wanted = self.intents.get(&stack).and_then(Intent::glaze);
        self.objects.get(&stack).map_or(&[][..], Vec::as_slice) == wanted.as_slice()
    }

    /// Forgets the authors and approvers of the changes that are applied.
    pub(super) fn note_applied(&mut self) {
        for stack in Stack::ALL {
            if self.is_converged(stack)
                && let Some(intent) = self.intents.get_mut(&stack)
            {
                intent.authors.clear();
                intent.approvers.clear();
            }
        }
    }
}
