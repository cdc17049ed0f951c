//! Decides whether an event applies, and how it changes the setup. Pure.
//!
//! An event does not apply if it would lose something in a way that the documentation describes, such as a restore from
//! a backup that lacks an object, or an edit of the variables by which a retained state is recognized.

mod argo;

use std::collections::BTreeSet;

use super::event::{Event, Input, Options};
use super::setup::{Key, Life, Namespace, Setup, Stack};
use super::situation::{Situation, Workspace};

const MAX_STACKS: usize = 5;
/// The number of variables that a module has for the outputs of others.
const MAX_USES: usize = 2;

fn require(condition: bool) -> Option<()> {
    condition.then_some(())
}

impl Situation {
    /// The next setup, or `None` if the event does not apply.
    pub(super) fn after(&self, event: &Event) -> Option<Setup> {
        use Event::{Approve, Backup, Commit, Poll, Reconcile, Retry, Start, Stop};
        require(self.permits(event))?;
        let mut next = self.setup.clone();
        self.change(&mut next, event)?;
        require(next.declared().count() <= MAX_STACKS)?;
        next.has_backup &= matches!(
            event,
            Backup | Commit { .. } | Reconcile { .. } | Poll { .. } | Retry | Approve { .. } | Stop | Start
        );
        let is_access_pruned = next.pruned.iter().any(|input| *input != Input::Credentials);
        for name in self.setup.stacks.keys() {
            let has_same_variables = next.references(name) == self.setup.references(name);
            let stack = next.stacks.get_mut(name)?;
            stack.is_spec_applied &= has_same_variables;
            let is_rotating = stack.key.as_ref().is_some_and(|key| key.is_rotating);
            let is_unavailable = stack.is_key_pruned() || (stack.options.account && is_access_pruned);
            stack.is_key_lost |= (stack.life != Life::Declared && is_rotating && is_unavailable)
                || (next.namespace == Namespace::Deleted && stack.is_key_pruned());
        }
        Some(next)
    }

    fn change(&self, next: &mut Setup, event: &Event) -> Option<()> {
        let now = &self.setup;
        let has_namespace = now.namespace != Namespace::Deleted;
        let is_declared = |name: &String| now.declared().any(|(other, _)| other == name);
        match event {
            Event::Begin => return None,
            Event::Argo(event) => self.change_argo(next, event)?,
            Event::Add { stack, uses, options } => self.add(next, stack, uses, *options)?,
            Event::Use { stack, uses } => {
                require(self.can_edit(stack) && self.can_use(uses) && now.stacks[stack].uses != *uses)?;
                // Even a reversed dependency would be a cycle until both Workspaces have applied it.
                require(uses.iter().all(|used| used != stack && !now.may_use(used, stack)))?;
                next.stacks.get_mut(stack)?.set_uses(uses.clone());
            }
            Event::Replace { old, new } => self.replace(next, old, new)?,
            Event::Commit { stacks } => commit(next, stacks)?,
            Event::MinimalRefresh => self.toggle_refresh(next)?,
            Event::Reconcile { stack } | Event::Poll { stack } => {
                require(now.declared().count() > 0 && stack.iter().all(is_declared))?
            }
            Event::Retry => {
                require(!now.is_operator_down && self.workspaces.iter().any(Workspace::has_failed))?
            }
            Event::Approve { stack } => {
                require(
                    self.workspaces_of(stack)
                        .iter()
                        .any(|workspace| self.is_approvable(workspace)),
                )?;
            }

            Event::Rename { stacks, .. } => {
                for name in BTreeSet::from_iter(stacks) {
                    require(self.can_remove(name) && now.is_managed(name))?;
                    next.stacks.get_mut(name)?.rename();
                }
            }
            Event::Delete { stacks } => {
                for name in stacks {
                    require(self.can_remove(name) && next.stacks[name].life == Life::Declared)?;
                    next.stacks.get_mut(name)?.life = Life::Deleted;
                }
            }
            Event::Retain { stack } => {
                require(self.is_steady(stack) && (self.can_edit(stack) || !is_declared(stack)))?;
                require(!now.stacks[stack].options.retain)?;
                next.stacks.get_mut(stack)?.options.retain = true;
            }
            Event::Destroy { stacks } => {
                for name in stacks {
                    require(self.can_remove(name) && now.is_managed(name))?;
                    next.stacks.get_mut(name)?.is_in_destroy_mode = true;
                }
            }
            Event::Manage { stack } => {
                require(self.can_edit(stack) && !now.is_managed(stack))?;
                next.stacks.get_mut(stack)?.is_in_destroy_mode = false;
            }
            Event::ConfirmDestroys => {
                require(has_namespace && !now.confirms_destroys)?;
                next.confirms_destroys = true;
            }
            Event::Recreate { stack, new_name } => {
                require(self.is_open() && self.workspaces_of(stack).is_empty())?;
                require(now.stacks.get(stack)?.life == Life::Deleted)?;
                self.recreate(next, stack, *new_name)?;
            }
            Event::Adopt { stack } => {
                require(self.current(stack)?.reason == "StateElsewhere" && self.has_all_inputs())?;
                require(now.stacks[stack].awaits_adoption)?;
                next.stacks.get_mut(stack)?.awaits_adoption = false;
            }

            Event::Prune { input } => require(self.is_open() && next.pruned.insert(*input))?,
            Event::PruneKey { stack } => {
                require(self.is_open() && self.is_steady(stack))?;
                usable_key(next, stack)?.is_pruned = true;
            }
            Event::ApplyInputs => {
                require(has_namespace && !self.has_all_inputs())?;
                apply_inputs(next);
            }
            Event::Encrypt { stack } => {
                require(self.can_edit(stack) && now.stacks[stack].key.is_none())?;
                let stack = next.stacks.get_mut(stack)?;
                (stack.key, stack.is_spec_applied) = (Some(Key::new()), false);
            }
            Event::RotateKey { stack, rotation } => {
                require(self.can_edit(stack))?;
                usable_key(next, stack)?.rotate(*rotation);
            }

            Event::Backup => {
                require(self.can_back_up() && !now.has_backup)?;
                next.has_backup = true;
            }
            Event::Restore { workspaces_first } => {
                require(now.has_backup)?;
                (next.awaits_secrets, next.is_operator_down) = (*workspaces_first, false);
                for (name, _) in now.declared() {
                    next.stacks.get_mut(name)?.has_been_ready = false;
                }
            }
            Event::RestoreSecrets => require(std::mem::take(&mut next.awaits_secrets))?,
            Event::DeleteNamespace => self.delete_namespace(next)?,
            Event::CreateNamespace => {
                require(!has_namespace && !now.is_operator_down && self.workspaces.is_empty())?;
                self.create_namespace(next);
            }

            Event::Stop | Event::Start => {
                next.is_operator_down = *event == Event::Stop;
                require(next.is_operator_down != now.is_operator_down)?;
            }
        }
        Some(())
    }

    fn toggle_refresh(&self, next: &mut Setup) -> Option<()> {
        next.minimal_refresh = Some(next.minimal_refresh != Some(true));
        require(self.is_open() && next.declared().all(|(name, _)| self.can_edit(name)))
    }

    fn add(&self, next: &mut Setup, name: &str, uses: &[String], options: Options) -> Option<()> {
        let is_valid = name.bytes().all(|byte| byte.is_ascii_lowercase());
        require(self.is_open() && is_valid && !next.stacks.contains_key(name) && self.can_use(uses))?;
        next.commits += 1;
        let mut stack = Stack::new(name, options, next.commits);
        stack.set_uses(uses.to_vec());
        next.stacks.insert(name.to_owned(), stack);
        Some(())
    }

    fn replace(&self, next: &mut Setup, old: &str, new: &str) -> Option<()> {
        require(self.can_remove(old))?;
        let original = &self.setup.stacks[old];
        self.add(next, new, &original.uses, original.options)?;
        next.stacks.get_mut(old)?.life = Life::Deleted;
        for (name, stack) in self.setup.declared() {
            let uses = stack
                .uses
                .iter()
                .map(|used| if used == old { new } else { used.as_str() });
            next.stacks
                .get_mut(name)?
                .set_uses(uses.map(str::to_owned).collect());
        }
        Some(())
    }

    /// Leaves `next` unchanged if the stack cannot return.
    fn recreate(&self, next: &mut Setup, name: &str, is_renamed: bool) -> Option<()> {
        require(next.stacks[name].uses.iter().all(|used| next.is_managed(used)))?;
        let stack = next.stacks.get_mut(name)?;
        let awaits_adoption = self.objects.contains(name) && (is_renamed || stack.is_state_moved);
        require(!stack.is_key_lost && (stack.is_spec_applied || !awaits_adoption))?;
        if is_renamed {
            stack.rename();
            stack.suffix = stack.workspace.clone();
        }
        (stack.life, stack.awaits_adoption) = (Life::Declared, awaits_adoption);
        (
            stack.is_in_destroy_mode,
            stack.is_state_moved,
            stack.has_been_ready,
        ) = (false, false, false);
        Some(())
    }

    fn delete_namespace(&self, next: &mut Setup) -> Option<()> {
        let now = &self.setup;
        require(now.namespace == Namespace::Original && self.is_open() && !self.workspaces.is_empty())?;
        require(now.declared().all(|(name, _)| self.can_edit(name)))?;
        // A stopped operator cannot update its prediction, and no PlanApproval can be created in a terminating namespace.
        require(!(now.confirms_destroys && now.is_operator_down))?;
        next.namespace = Namespace::Deleted;
        for stack in next.stacks.values_mut() {
            stack.is_state_moved = true;
            if stack.life == Life::Declared {
                stack.life = Life::Evicted;
            }
        }
        Some(())
    }

    /// The stacks that cannot return are removed from Git.
    fn create_namespace(&self, next: &mut Setup) {
        // The new namespace lacks the label that the policy selects.
        (next.namespace, next.confirms_destroys) = (Namespace::Recreated, false);
        apply_inputs(next);
        let evicted = self
            .setup
            .stacks
            .iter()
            .filter(|(_, stack)| stack.life == Life::Evicted);
        let mut names = Vec::from_iter(evicted.map(|(name, _)| name.as_str()));
        // A stack has more dependencies than each of its dependencies has.
        names.sort_by_key(|name| self.setup.dependencies(name).len());
        for name in names {
            if self.recreate(next, name, false).is_none()
                && let Some(stack) = next.stacks.get_mut(name)
            {
                stack.life = Life::Deleted;
            }
        }
    }

    fn is_open(&self) -> bool {
        self.setup.namespace != Namespace::Deleted && !self.setup.awaits_secrets
    }

    /// Whether the stack has one Workspace, which cannot be deleted without the operator.
    fn is_steady(&self, name: &str) -> bool {
        self.workspaces_of(name).len() == 1
            && self
                .current(name)
                .is_some_and(|workspace| workspace.has_finalizer)
    }

    fn can_edit(&self, name: &str) -> bool {
        self.is_open()
            && self.is_steady(name)
            && self.setup.stacks[name].life == Life::Declared
            && !self.setup.lacks_state(name)
    }

    fn can_remove(&self, name: &str) -> bool {
        let is_needed = |stack: &Stack| stack.awaits_adoption && stack.uses.iter().any(|used| used == name);
        self.can_edit(name) && !self.setup.stacks.values().any(is_needed)
    }

    fn can_use(&self, uses: &[String]) -> bool {
        let is_distinct = BTreeSet::from_iter(uses).len() == uses.len();
        is_distinct && uses.len() <= MAX_USES && uses.iter().all(|used| self.setup.is_managed(used))
    }

    fn has_all_inputs(&self) -> bool {
        self.setup.pruned.is_empty() && !self.setup.stacks.values().any(Stack::is_key_pruned)
    }

    /// A restore creates one object at a time, so a pending destroy could start before its dependents are back.
    fn can_back_up(&self) -> bool {
        let now = &self.setup;
        let is_complete = |name: &str| {
            self.can_edit(name)
                && now.is_managed(name)
                && (now.stacks[name].has_been_ready || !self.objects.contains(name))
        };
        !now.is_operator_down
            && self.has_all_inputs()
            && !self.workspaces.is_empty()
            && self
                .workspaces
                .iter()
                .all(|workspace| is_complete(workspace.stack()))
    }
}

fn commit(setup: &mut Setup, stacks: &[String]) -> Option<()> {
    setup.commits += 1;
    for name in stacks {
        let stack = setup
            .stacks
            .get_mut(name)
            .filter(|stack| stack.life == Life::Declared)?;
        stack.revision = setup.commits;
    }
    Some(())
}

/// The key Secret of a stack, if it exists and the operator has had the opportunity to copy it.
fn usable_key<'a>(setup: &'a mut Setup, name: &str) -> Option<&'a mut Key> {
    let stack = setup.stacks.get_mut(name).filter(|stack| stack.has_been_ready)?;
    stack.key.as_mut().filter(|key| !key.is_pruned)
}

fn apply_inputs(setup: &mut Setup) {
    setup.pruned.clear();
    for key in setup.stacks.values_mut().filter_map(|stack| stack.key.as_mut()) {
        key.is_pruned = false;
    }
}
