//! Planned changes to objects and outputs, and planned action invocations.

use std::sync::Arc;

use ashlar_addr::{ActionInstance, ConfigResource, DeposedKey, ProviderConfig, ResourceInstance};
use ashlar_config::{ResourceConfig, Tree};
use ashlar_port::ActionInvocation;
use ashlar_value::{Path, Value};

use super::{Action, Caller, Reason, Trigger};

/// Identifies the remote object to import.
#[derive(Clone, Debug, PartialEq)]
pub enum Importing {
    /// The import ID: a string, which may be marked as sensitive.
    Id(Value),
    /// The resource identity.
    Identity(Value),
}

impl Importing {
    /// Whether the ID or identity is known. It can be unknown only if the import is deferred.
    pub(crate) fn is_known(&self) -> bool {
        let (Self::Id(value) | Self::Identity(value)) = self;
        value.is_wholly_known()
    }
}

/// The change of one object. Values carry their marks.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// The instance.
    pub address: ResourceInstance,
    /// Set if the change applies to a *deposed* object, which has been replaced but not destroyed yet. It is `None` for
    /// [`Action::CreateThenDelete`], which uses `depose_as` instead.
    pub deposed: Option<DeposedKey>,
    /// The instance's address before a move.
    pub previous_address: Option<ResourceInstance>,
    /// Set if the change imports the object.
    pub importing: Option<Importing>,
    /// The provider configuration that manages the object.
    pub provider: ProviderConfig,
    /// The planned action.
    pub action: Action,
    /// The reason for the action.
    pub reason: Option<Reason>,
    /// The object before; null if there is none.
    pub before: Value,
    /// The planned object, which may contain unknown values; null if there is none.
    pub after: Value,
    /// The arguments that force a replacement.
    pub replace_paths: Vec<Path>,
    /// Private data that is passed back to the provider during apply.
    pub private: Arc<[u8]>,
    /// The resource identity before the change.
    pub before_identity: Option<Value>,
    /// The planned resource identity.
    pub after_identity: Option<Value>,
    /// For [`Action::CreateThenDelete`], the key under which the state keeps the old object as deposed until it is
    /// destroyed.
    pub depose_as: Option<DeposedKey>,
    /// The sorted dependencies to record in the state.
    pub dependencies: Arc<[ConfigResource]>,
    /// The `create_before_destroy` flag to record in the state.
    pub create_before_destroy: bool,
}

impl Change {
    /// Creates a change to the current object, with all other fields empty.
    pub(crate) fn new(
        address: ResourceInstance,
        provider: ProviderConfig,
        action: Action,
        before: Value,
        after: Value,
    ) -> Self {
        Self {
            address,
            deposed: None,
            previous_address: None,
            importing: None,
            provider,
            action,
            reason: None,
            before,
            after,
            replace_paths: Vec::new(),
            private: Arc::default(),
            before_identity: None,
            after_identity: None,
            depose_as: None,
            dependencies: Arc::default(),
            create_before_destroy: false,
        }
    }

    /// The address for messages, including any deposed key.
    pub fn subject(&self) -> String {
        match self.deposed {
            Some(key) => format!("{} (deposed {key})", self.address),
            None => self.address.to_string(),
        }
    }

    /// Whether the change acts on, moves or imports the object.
    pub fn is_effective(&self) -> bool {
        self.action != Action::NoOp || self.previous_address.is_some() || self.importing.is_some()
    }

    /// Whether apply creates, updates or reads the instance, or checks its conditions.
    /// Behavior reference: Terraform `transform_diff.go`.
    pub fn is_visited(&self, tree: &Tree) -> bool {
        match self.action {
            Action::Delete | Action::Forget => false,
            Action::NoOp => {
                let config = tree.resource(&self.address.resource.config());
                self.deposed.is_none() && config.is_some_and(ResourceConfig::has_conditions)
            }
            _ => true,
        }
    }
}

/// A planned invocation of an action.
#[derive(Clone, Debug, PartialEq)]
pub struct Invocation {
    /// The action.
    pub action: ActionInstance,
    /// `None` if the user requested the invocation, and it is not for any object. Read it through [`Self::caller`].
    pub trigger: Option<Trigger>,
    /// The provider configuration that runs the action.
    pub provider: ProviderConfig,
    /// The marked value of the `config` block, or null without one. Ephemeral values are replaced with null.
    pub config: Value,
}

impl Invocation {
    /// The object for which the action is invoked, if there is one.
    pub fn caller(&self) -> Option<Caller> {
        self.trigger.as_ref().map(Caller::from)
    }

    /// Identifies the invocation in progress events.
    pub fn invoked(&self) -> ActionInvocation {
        ActionInvocation {
            action: self.action.clone(),
            by: self.trigger.as_ref().map(|trigger| trigger.resource.clone()),
        }
    }

    /// Whether the action runs before the change that triggers it.
    pub fn is_before(&self) -> bool {
        self.trigger
            .as_ref()
            .is_some_and(|trigger| trigger.event.is_before())
    }
}

/// The change of a root output.
#[derive(Clone, Debug, PartialEq)]
pub struct OutputChange {
    /// No-op, create, update or delete.
    pub action: Action,
    /// The unmarked old value; null for a new output.
    pub before: Value,
    /// The unmarked new value; null for a removed output.
    pub after: Value,
    /// Whether the output is sensitive before and after the change.
    pub sensitive: (bool, bool),
}

/// Returns a copy of the value without sensitive or ephemeral marks at any depth.
pub fn unmarked(value: &Value) -> Value {
    value.clone().unmark_deep().0
}
