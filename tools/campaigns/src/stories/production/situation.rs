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
    /// Whether new Workspaces get an apply identity.
    pub(super) uses_identity: bool,
    /// How often the write key and the inherited Secret have changed.
    pub(super) key_version: usize,
    pub(super) inherited_version: usize,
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
    pub(super) has_identity: bool,
    /// The users who have changed the Workspace since its last write, even if their changes needed no apply.
    pub(super) unreviewed: BTreeSet<User>,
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
        self.unreviewed.insert(user);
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
                    // A new Workspace has none of the edits of a deleted one.
                    if !self.workspaces.contains_key(stack) {
                        intent.has_identity = self.uses_identity;
                        intent.unreviewed.clear();
                    }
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
            Event::ApplyIdentity => !std::mem::replace(&mut next.uses_identity, true),
            Event::SwitchIdentity { stack } => {
                let intent = next.intents.get_mut(stack)?;
                intent.change(line.user);
                intent.has_identity = !intent.has_identity;
                !is_deleted(stack) && is_idle(stack)
            }
            Event::Rotate { inherited: false } => {
                next.key_version += 1;
                true
            }
            Event::Rotate { inherited: true } => {
                next.inherited_version += 1;
                for intent in next.intents.values_mut().filter(|intent| intent.has_identity) {
                    intent.approvers.clear();
                }
                self.hanging.is_empty()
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

    /// The value of `KILN_ACCESS_KEY` in an apply that has the apply identity.
    pub(super) fn write_key(&self) -> String {
        format!("write-key-{}", self.key_version)
    }

    /// Forgets the authors and approvers of the changes that are applied. `writes` are those of the last step.
    pub(super) fn note_applied(&mut self, writes: &[Stack]) {
        for (stack, intent) in &mut self.intents {
            if writes.contains(stack) {
                intent.unreviewed.clear();
            }
        }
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
