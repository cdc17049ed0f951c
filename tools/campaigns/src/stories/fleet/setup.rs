//! The user's declarations, and the history of each stack as far as the user knows it. Pure.

use std::collections::{BTreeMap, BTreeSet};

use super::event::{Input, Options, Rotation, SyncPolicy};

#[derive(Clone, Default)]
pub(super) struct Setup {
    /// Includes the deleted stacks.
    pub(super) stacks: BTreeMap<String, Stack>,
    /// The number of the last commit that changed a module.
    pub(super) commits: usize,
    /// `None` until the first `minimal-refresh` event.
    pub(super) minimal_refresh: Option<bool>,
    pub(super) pruned: BTreeSet<Input>,
    pub(super) namespace: Namespace,
    pub(super) is_operator_down: bool,
    /// A destroy needs approval unless `Destroy` mode declared it.
    pub(super) confirms_destroys: bool,
    /// A backup exists, and has the current specs and objects.
    pub(super) has_backup: bool,
    /// The Workspaces were restored, but not their states.
    pub(super) awaits_secrets: bool,
    /// Present if Argo CD delivers the Workspaces. The cluster can then lag behind the declarations.
    pub(super) argo: Option<SyncPolicy>,
}

/// A story deletes its namespace at most once.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Namespace {
    #[default]
    Original,
    /// Terminating or gone.
    Deleted,
    Recreated,
}

#[derive(Clone, Default)]
pub(super) struct Stack {
    pub(super) options: Options,
    pub(super) uses: Vec<String>,
    /// Includes the current dependencies.
    pub(super) has_used: BTreeSet<String>,
    /// The number of the last commit that changed its module.
    pub(super) revision: usize,
    /// The name of the stack, or that name with an ending such as `-r1`.
    pub(super) workspace: String,
    /// The suffix of the state Secret.
    pub(super) suffix: String,
    pub(super) renames: usize,
    pub(super) life: Life,
    pub(super) is_in_destroy_mode: bool,
    pub(super) key: Option<Key>,
    /// The user has suspended it with the plugin.
    pub(super) is_suspended: bool,

    /// The current Workspace has been ready, so it owns the state and the operator has seen its inputs.
    pub(super) has_been_ready: bool,
    /// A Workspace has been ready with the current variables and key Secret.
    pub(super) is_spec_applied: bool,
    /// The state was in a namespace that has been deleted.
    pub(super) is_state_moved: bool,
    /// The Workspace was created without the state that has its object.
    pub(super) awaits_adoption: bool,
    /// The user deleted the Workspace or its namespace while the key of the state was unavailable.
    pub(super) is_key_lost: bool,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Life {
    #[default]
    Declared,
    /// Removed from Git. The Workspace may still exist.
    Deleted,
    /// Deleted with its namespace, but still in Git.
    Evicted,
}

/// The key Secret of a stack.
#[derive(Clone)]
pub(super) struct Key {
    /// For each entry, a number that determines its bytes.
    pub(super) entries: BTreeMap<String, usize>,
    pub(super) active: String,
    pub(super) is_pruned: bool,
    /// The Workspace has not been ready since the last rotation.
    pub(super) is_rotating: bool,
}

impl Setup {
    pub(super) fn declared(&self) -> impl Iterator<Item = (&String, &Stack)> {
        self.stacks
            .iter()
            .filter(|(_, stack)| stack.life == Life::Declared)
    }

    /// Whether the stack is meant to have its objects and outputs.
    pub(super) fn is_managed(&self, name: &str) -> bool {
        let stack = self.stacks.get(name);
        stack.is_some_and(|stack| stack.life == Life::Declared && !stack.is_in_destroy_mode)
    }

    pub(super) fn is_suspended(&self, name: &str) -> bool {
        self.stacks.get(name).is_some_and(|stack| stack.is_suspended)
    }

    pub(super) fn lacks_state(&self, name: &str) -> bool {
        self.awaits_secrets || self.stacks[name].awaits_adoption
    }

    /// The names of the Workspaces that the variables of a stack refer to.
    pub(super) fn references(&self, name: &str) -> Vec<&str> {
        let uses = self.stacks[name].uses.iter();
        uses.map(|used| self.stacks[used].workspace.as_str()).collect()
    }

    /// The direct and indirect dependencies in the specs.
    pub(super) fn dependencies(&self, name: &str) -> BTreeSet<String> {
        reachable(self.stacks[name].uses.clone(), |used| {
            self.stacks[used].uses.clone()
        })
    }

    /// Whether `name` has ever depended on `other`, directly or indirectly.
    pub(super) fn may_use(&self, name: &str, other: &str) -> bool {
        let edges = |name: &str| Vec::from_iter(self.stacks[name].has_used.iter().cloned());
        reachable(edges(name), edges).contains(other)
    }
}

impl Stack {
    pub(super) fn new(name: &str, options: Options, revision: usize) -> Self {
        Self {
            options,
            revision,
            workspace: name.to_owned(),
            suffix: name.to_owned(),
            key: options.encrypted.then(Key::new),
            ..Self::default()
        }
    }

    pub(super) fn set_uses(&mut self, uses: Vec<String>) {
        self.has_used.extend(uses.iter().cloned());
        self.uses = uses;
    }

    pub(super) fn rename(&mut self) {
        self.renames += 1;
        self.workspace = format!("{}-r{}", stack_of(&self.workspace), self.renames);
        self.has_been_ready = false;
    }

    /// Whether the user has asked for the destruction of its object.
    pub(super) fn is_doomed(&self) -> bool {
        self.is_in_destroy_mode || (self.life != Life::Declared && !self.options.retain)
    }

    /// Whether its deletion must destroy its object. A Workspace that does not own its state yet leaves it alone.
    pub(super) fn must_be_destroyed(&self) -> bool {
        self.life != Life::Declared && !self.options.retain && self.has_been_ready
    }

    /// Whether the operator has had the opportunity to copy every input of a destroy.
    pub(super) fn is_prepared(&self) -> bool {
        self.has_been_ready && self.is_spec_applied
    }

    pub(super) fn is_key_pruned(&self) -> bool {
        self.key.as_ref().is_some_and(|key| key.is_pruned)
    }
}

impl Key {
    pub(super) fn new() -> Self {
        Self {
            entries: BTreeMap::from([("key0".to_owned(), 0)]),
            active: "key0".to_owned(),
            is_pruned: false,
            is_rotating: false,
        }
    }

    pub(super) fn rotate(&mut self, rotation: Rotation) {
        let number = self.entries[&self.active] + 1;
        if rotation == Rotation::Replace {
            self.entries.clear();
        }
        if rotation != Rotation::Overwrite {
            self.active = format!("key{number}");
        }
        self.entries.insert(self.active.clone(), number);
        self.is_rotating = true;
    }
}

/// The stack that a Workspace belongs to.
pub(super) fn stack_of(workspace: &str) -> &str {
    workspace.split('-').next().unwrap_or_default()
}

/// The names in `pending`, and those that `edges` leads to from them.
pub(super) fn reachable(mut pending: Vec<String>, edges: impl Fn(&str) -> Vec<String>) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    while let Some(name) = pending.pop() {
        if !found.contains(&name) {
            pending.extend(edges(&name));
            found.insert(name);
        }
    }
    found
}
