//! The events of Argo CD, and the limits on the other events in a story that has it. Pure.
//!
//! The user changes Git only after the previous change has been delivered, and leaves no reference to a removed stack.

use super::require;
use crate::stories::fleet::delivery::Activity;
use crate::stories::fleet::event::{App, ArgoEvent, Event};
use crate::stories::fleet::setup::{Life, Setup};
use crate::stories::fleet::situation::Situation;

impl Situation {
    /// Whether the event suits the way in which the story delivers its Workspaces.
    pub(super) fn permits(&self, event: &Event) -> bool {
        if self.setup.argo.is_none() {
            return match event {
                Event::Argo(event) => matches!(event, ArgoEvent::ArgoCd { .. }),
                Event::Add { options, .. } => !options.needs_argo(),
                Event::Rename { two_commits, .. } => !*two_commits,
                _ => true,
            };
        }
        let is_delivered = self.is_delivered();
        match event {
            Event::Argo(_)
            | Event::Approve { .. }
            | Event::Retry
            | Event::Stop
            | Event::Start
            | Event::ConfirmDestroys => true,
            Event::Add { .. }
            | Event::Use { .. }
            | Event::Commit { .. }
            | Event::Reconcile { .. }
            | Event::Poll { .. }
            | Event::MinimalRefresh => is_delivered,
            Event::Retain { stack } => is_delivered || !self.setup.is_managed(stack),
            Event::Recreate { new_name, .. } => is_delivered && !*new_name,
            Event::Replace { old, .. } => is_delivered && !self.setup.is_suspended(old),
            Event::Rename { stacks, .. } => stacks.iter().all(|name| self.can_relocate(name)),
            Event::Delete { stacks } => self.can_prune(stacks),
            #[rustfmt::skip]
            Event::Begin | Event::Destroy { .. } | Event::Manage { .. } | Event::Adopt { .. } | Event::Prune { .. }
            | Event::PruneKey { .. } | Event::ApplyInputs | Event::Encrypt { .. } | Event::RotateKey { .. }
            | Event::Backup | Event::Restore { .. } | Event::RestoreSecrets | Event::DeleteNamespace
            | Event::CreateNamespace => false,
        }
    }

    pub(super) fn change_argo(&self, next: &mut Setup, event: &ArgoEvent) -> Option<()> {
        let is_running = !self.setup.is_operator_down;
        match event {
            ArgoEvent::ArgoCd { policy } => {
                require(next.argo.is_none() && next.stacks.is_empty() && next.pruned.is_empty())?;
                next.argo = Some(*policy);
            }
            ArgoEvent::Move { stack, late, .. } => {
                require(self.can_relocate(stack))?;
                let options = &mut next.stacks.get_mut(stack)?.options;
                options.second_application = !options.second_application;
                // An Application that does not exist yet is a documented limit.
                require(!*late || (is_running && self.activity(options.application()).is_some()))?;
            }
            ArgoEvent::RevertPrune { stack } => require(self.can_relocate(stack))?,
            ArgoEvent::Sync {
                application,
                replace,
                force,
            } => {
                let is_needed = self.activity(*application)? == Activity::Failed && !*replace;
                let stacks = self.stacks_in(*application);
                require(is_needed || (self.is_delivered() && !stacks.is_empty()))?;
                require(!*force || stacks.iter().all(|name| self.can_edit(name)))?;
            }
            ArgoEvent::Terminate { application } => {
                require(self.activity(*application)? == Activity::Abandoned)?
            }
            ArgoEvent::DeleteApplication { application } => {
                let stacks = self.stacks_in(*application);
                require(!stacks.is_empty() && self.can_prune(&stacks))?;
                for name in &stacks {
                    require(self.can_remove(name))?;
                    next.stacks.get_mut(name)?.life = Life::Deleted;
                }
            }
            ArgoEvent::Follow { stack } => require(self.advice_for(stack).is_some())?,
            ArgoEvent::Suspend { stack } => {
                require(is_running && self.is_delivered() && self.can_edit(stack))?;
                // A successor inherits a suspension only through a state that its predecessor owns.
                require(self.objects.contains(stack) && next.stacks[stack].has_been_ready)?;
                require(!self.setup.is_suspended(stack))?;
                next.stacks.get_mut(stack)?.is_suspended = true;
            }
            ArgoEvent::Resume { stack } => {
                let workspaces = self.workspaces_of(stack);
                require(is_running && workspaces.iter().any(|workspace| workspace.is_suspended()))?;
                next.stacks.get_mut(stack)?.is_suspended = false;
            }
        }
        Some(())
    }

    /// Whether Argo CD may delete a Workspace that stays in Git. A replacement can remove the finalizer just before, and
    /// the suspension is then lost, which is a documented limit.
    fn can_relocate(&self, name: &str) -> bool {
        let replaces = self.setup.argo.is_some_and(|policy| policy.replace);
        self.is_delivered() && self.can_edit(name) && !(replaces && self.setup.is_suspended(name))
    }

    fn can_prune(&self, names: &[String]) -> bool {
        self.is_delivered()
            && self
                .setup
                .declared()
                .all(|(name, stack)| match names.contains(name) {
                    true => !stack.is_suspended,
                    false => !stack.uses.iter().any(|used| names.contains(used)),
                })
    }

    fn stacks_in(&self, application: App) -> Vec<String> {
        let stacks = self
            .setup
            .declared()
            .filter(|(_, stack)| stack.options.application() == application);
        stacks.map(|(name, _)| name.clone()).collect()
    }
}
