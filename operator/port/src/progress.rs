//! The progress events of a plan or apply.

use std::{fmt, sync::Arc};

use ashlar_addr::{ActionInstance, DeposedKey, ResourceInstance};

/// The kind of operation on an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Activity {
    /// Refreshing a managed resource.
    Refresh,
    /// Reading a data source.
    Read,
    /// Creating an object.
    Create,
    /// Updating an object in place.
    Update,
    /// Destroying an object.
    Delete,
    /// Opening an ephemeral resource.
    Open,
    /// Renewing an ephemeral resource.
    Renew,
    /// Closing an ephemeral resource.
    Close,
    /// Looking up an object to import, during planning.
    Find,
    /// Adding an imported object to the state, during apply.
    Import,
}

/// An operation on one object.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Task {
    /// The resource instance.
    pub address: ResourceInstance,
    /// The key of the deposed object, or `None` for the current object.
    pub deposed: Option<DeposedKey>,
    /// The kind of operation.
    pub activity: Activity,
}

impl fmt::Display for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.address)?;
        match self.deposed {
            Some(key) => write!(f, " (deposed object {key})"),
            None => Ok(()),
        }
    }
}

/// The attribute that identifies an object in progress output, such as `id` or `name`. It is never sensitive.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DisplayId {
    /// The attribute's name.
    pub key: &'static str,
    /// The attribute's value.
    pub value: Arc<str>,
}

impl fmt::Display for DisplayId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.key, self.value)
    }
}

/// The invocation of an action.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ActionInvocation {
    /// The action.
    pub action: ActionInstance,
    /// The resource instance whose change triggers the action, or `None` if a user invoked it directly.
    pub by: Option<ResourceInstance>,
}

impl fmt::Display for ActionInvocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.by {
            Some(by) => write!(f, "{} (triggered by {by})", self.action),
            None => write!(f, "{}", self.action),
        }
    }
}

/// A progress event. It contains no attribute values, except in display IDs and the output of actions and provisioners.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "most field names are self-explanatory")]
pub enum Event {
    /// An operation started.
    Started {
        task: Task,
        /// The object's ID before the operation.
        known_by: Option<DisplayId>,
    },
    /// An operation succeeded.
    Completed {
        task: Task,
        /// The object's ID after the operation.
        known_by: Option<DisplayId>,
        elapsed_ms: u64,
    },
    /// An operation failed.
    Failed { task: Task, elapsed_ms: u64 },
    /// An action started.
    ActionStarted(ActionInvocation),
    /// A running action reported a message, from which sensitive values are redacted.
    ActionSays(ActionInvocation, String),
    /// An action finished.
    ActionEnded {
        invoked: ActionInvocation,
        /// Whether the provider reported an error.
        failed: bool,
        elapsed_ms: u64,
    },
    /// A provisioner started.
    Provisioning {
        address: ResourceInstance,
        /// The provisioner type, such as `local-exec`.
        provisioner: Arc<str>,
    },
    /// A provisioner wrote a line of output.
    ProvisionerSays {
        address: ResourceInstance,
        provisioner: Arc<str>,
        /// The line, or a placeholder if it could contain a secret.
        line: String,
    },
    /// A provisioner finished.
    Provisioned {
        address: ResourceInstance,
        provisioner: Arc<str>,
        failed: bool,
    },
}

/// Receives progress events as they occur.
pub trait Progress: Send + Sync {
    /// Reports an event. Must not block.
    fn tell(&self, event: Event);
}

/// Discards all progress events.
pub struct NoProgress;

impl Progress for NoProgress {
    fn tell(&self, _event: Event) {}
}
