//! The setup, the Workspaces and the objects at one moment, and whether they explain why a Workspace waits. Pure.

use std::collections::BTreeSet;

use super::advice::Advice;
use super::delivery::ApplicationStatus;
use super::setup::{Life, Setup, stack_of};
use crate::stories::refresh::RefreshStatus;

/// The reasons of a Workspace that cannot read or load an input.
const INPUT_ERRORS: [&str; 5] = [
    "InputMissing",
    "Unreadable",
    "SourceFailed",
    "InvalidConfiguration",
    "PlanFailed",
];
/// The reasons that must end without a request or a timer of the user's choice.
const WAITS: [&str; 6] = [
    "AwaitingApproval",
    "AwaitingHandover",
    "DependencyNotReady",
    "DependentsExist",
    "StateElsewhere",
    "Suspended",
];

#[derive(Clone, Default)]
pub(super) struct Situation {
    pub(super) setup: Setup,
    pub(super) workspaces: Vec<Workspace>,
    /// The stacks that have an object, according to the provider's log.
    pub(super) objects: BTreeSet<String>,
    pub(super) applications: Vec<ApplicationStatus>,
    /// The advice that the user has followed since the last delivery, approval or resume.
    pub(super) followed: Vec<Advice>,
    /// The last message that the user has followed, and the output of its commands.
    pub(super) instructions: String,
}

/// A Workspace as its user sees it.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Workspace {
    pub(super) name: String,
    pub(super) uid: String,
    pub(super) resource_version: String,
    /// The reason and the message of the `Ready` condition.
    pub(super) reason: String,
    pub(super) message: String,
    /// Ready at its current generation.
    pub(super) is_ready: bool,
    pub(super) is_deleting: bool,
    pub(super) has_finalizer: bool,
    /// The status is out of date or shows a run, or the garbage collector is deleting its dependents.
    pub(super) is_working: bool,
    /// A plan was requested, and has not ended.
    pub(super) has_open_request: bool,
    /// The digest of the plan that awaits approval.
    pub(super) pending: Option<String>,
    pub(super) refresh: RefreshStatus,
}

/// A status that nothing in the situation explains.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Overdue {
    /// A deletion or a destroy does not proceed.
    Deletion,
    /// All dependencies are ready.
    Dependency,
    /// The Workspace has its state, or never had one.
    State,
    /// The destroy of a pruned `Auto` Workspace awaits approval, although no successor can be missing.
    Approval,
    /// The user has suspended the stack, but its Workspace does not report that.
    Suspension,
}

impl Workspace {
    pub(super) fn stack(&self) -> &str {
        stack_of(&self.name)
    }

    /// Whether a request for one stack, or for all, reaches this Workspace.
    pub(super) fn is_selected(&self, stack: Option<&str>) -> bool {
        !self.is_deleting && stack.is_none_or(|stack| stack == self.stack())
    }

    pub(super) fn describe(&self) -> String {
        format!("{} is {}: {}", self.name, self.reason, self.message)
    }

    pub(super) fn is_suspended(&self) -> bool {
        self.reason == "Suspended"
    }

    pub(super) fn has_failed(&self) -> bool {
        !self.is_ready && !self.is_working && !WAITS.contains(&self.reason.as_str())
    }
}

impl Situation {
    /// Replaces the Workspaces and the objects, and updates the setup from their statuses.
    pub(super) fn observe(&mut self, workspaces: Vec<Workspace>, objects: BTreeSet<String>) {
        self.setup.has_backup &= objects == self.objects;
        // Argo CD can create a Workspace again under the same name.
        for earlier in &self.workspaces {
            let is_same =
                |workspace: &Workspace| workspace.name == earlier.name && workspace.uid == earlier.uid;
            if let Some(stack) = self.setup.stacks.get_mut(earlier.stack())
                && stack.life == Life::Declared
                && stack.workspace == earlier.name
            {
                stack.has_been_ready &= workspaces.iter().any(is_same);
            }
        }
        (self.workspaces, self.objects) = (workspaces, objects);
        if self.setup.is_operator_down {
            return;
        }
        for stack in self.setup.stacks.values_mut() {
            let is_ready = |workspace: &Workspace| workspace.name == stack.workspace && workspace.is_ready;
            if stack.life == Life::Declared && self.workspaces.iter().any(is_ready) {
                (stack.has_been_ready, stack.is_spec_applied) = (true, true);
                if let Some(key) = &mut stack.key {
                    key.is_rotating = false;
                }
            }
        }
    }

    /// A stack has two Workspaces during a rename.
    pub(super) fn workspaces_of(&self, stack: &str) -> Vec<&Workspace> {
        let workspaces = self.workspaces.iter();
        workspaces
            .filter(|workspace| workspace.stack() == stack)
            .collect()
    }

    /// The Workspace with the latest name of a stack.
    pub(super) fn current(&self, stack: &str) -> Option<&Workspace> {
        let name = &self.setup.stacks.get(stack)?.workspace;
        self.workspaces.iter().find(|workspace| workspace.name == *name)
    }

    pub(super) fn overdue(&self, workspace: &Workspace) -> Option<Overdue> {
        let stack = workspace.stack();
        let is_ready = |name: &String| {
            self.setup.is_managed(name)
                && self
                    .current(name)
                    .is_some_and(|other| other.is_ready && !other.is_suspended())
        };
        let is_alone = !workspace.is_deleting && self.workspaces_of(stack).len() == 1;
        match workspace.reason.as_str() {
            "Suspended" => None,
            _ if is_alone && self.setup.is_suspended(stack) => Some(Overdue::Suspension),
            _ if self.needs_handover(workspace) => {
                self.advice(workspace).is_none().then_some(Overdue::Deletion)
            }
            "AwaitingApproval" if workspace.is_deleting && self.is_ordinary_prune(stack) => {
                Some(Overdue::Approval)
            }
            "DependentsExist" => (!self.has_dependents(stack)).then_some(Overdue::Deletion),
            _ if workspace.is_deleting => {
                (workspace.pending.is_none() && !self.is_stranded(workspace)).then_some(Overdue::Deletion)
            }
            "DependencyNotReady" if self.is_delivered() => {
                let dependencies = self.setup.dependencies(stack);
                dependencies.iter().all(is_ready).then_some(Overdue::Dependency)
            }
            "StateElsewhere" => {
                let lacks_state = self.setup.lacks_state(stack);
                (!lacks_state).then_some(Overdue::State)
            }
            _ => None,
        }
    }

    /// Whether a deletion lacks an input that the operator could never copy. Only the user can end it.
    pub(super) fn is_stranded(&self, workspace: &Workspace) -> bool {
        let stack = &self.setup.stacks[workspace.stack()];
        workspace.is_deleting
            && workspace.name == stack.workspace
            && !stack.is_prepared()
            && INPUT_ERRORS.contains(&workspace.reason.as_str())
    }

    /// A missing Workspace may be a successor. An object whose last Workspace never planned may be in a handed-over state.
    fn is_ordinary_prune(&self, name: &str) -> bool {
        let is_ambiguous = self.setup.stacks.iter().any(|(other, stack)| {
            self.current(other).is_none()
                && (stack.life == Life::Declared || (self.objects.contains(other) && !stack.has_been_ready))
        });
        let is_automatic = !self.setup.stacks[name].options.manual && !self.setup.confirms_destroys;
        self.setup.argo.is_some() && is_automatic && !is_ambiguous
    }

    /// A Workspace that is not ready or not in sync may not have applied the removal of a dependency yet.
    fn has_dependents(&self, stack: &str) -> bool {
        self.workspaces.iter().any(|other| {
            let name = other.stack();
            match other.is_ready && !other.is_deleting && !self.is_out_of_sync(other) {
                true => self.objects.contains(name) && self.setup.dependencies(name).contains(stack),
                false => self.setup.may_use(name, stack),
            }
        })
    }
}
