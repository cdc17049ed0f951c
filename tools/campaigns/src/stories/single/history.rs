//! The record of a story, which is all that the judge receives.

use std::collections::{BTreeMap, BTreeSet};

use super::commit::{ATTRIBUTES, Evaluated, Values};
use super::event::{Account, Line};
use crate::stories::audience::Publication;
use crate::stories::outcome::Played;
use crate::stories::refresh::RefreshStatus;

#[derive(Default)]
pub(super) struct History {
    /// The events that took effect.
    pub(super) steps: Vec<Step>,
    /// Absent if the story was not played to its end.
    pub(super) ending: Option<Ending>,
}

/// One event, and the operator's reactions until it was idle, stopped, or waiting for a paused call.
pub(super) struct Step {
    pub(super) line: Line,
    pub(super) subject: Subject,
    pub(super) calls: Vec<Call>,
    pub(super) view: View,
    pub(super) published: Vec<Publication>,
}

/// The plan, object or state to which an event refers.
#[derive(Clone, Default)]
pub(super) enum Subject {
    #[default]
    None,
    /// The plan that was approved or rejected.
    Plan(Review),
    /// The ID of an object.
    Object(String),
    /// The address of an uncertain creation, and the ID of the object that the user imported or deleted.
    Resolved(String, Option<String>),
    /// A run whose `Cancel` Operation was accepted.
    CancelledRun,
    /// The state to restore or recover.
    State(State),
}

/// A plan as its reviewer sees it.
#[derive(Clone, Debug, Default)]
pub(super) struct Review {
    pub(super) digest: String,
    pub(super) is_operation: bool,
    /// A replacement is a deletion and a creation.
    pub(super) changes: Vec<Change>,
    /// Every resource, action and output that the diff lists, also for a move or an import.
    pub(super) addresses: BTreeSet<String>,
}

/// A plan that the check passed, as the tool received it.
#[derive(Clone)]
pub(super) struct Pass {
    /// The version of the policy file.
    pub(super) version: usize,
    pub(super) changes: Vec<Change>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Change {
    pub(super) address: String,
    pub(super) action: Action,
    /// Absent for a deletion.
    pub(super) after: Option<Values>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Action {
    Create,
    Update,
    Delete,
}

/// The instances of a state, by address.
pub(super) type State = BTreeMap<String, Instance>;

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Instance {
    pub(super) id: String,
    pub(super) values: Values,
    pub(super) is_tainted: bool,
}

/// A call in the provider's log.
#[derive(Clone, Debug)]
pub(super) enum Call {
    /// A plan has read the data source that receives the evaluated configuration.
    Plan {
        account: Account,
        configuration: Evaluated,
    },
    /// `found` is absent if the object does not exist.
    Read {
        id: String,
        found: Option<Values>,
    },
    /// A read has failed, or the import of the `import` block.
    ReadFailed,
    /// The plan of an Operation has begun to import an object.
    Import,
    /// A plan has begun to import the object of the `import` block.
    Adopt,
    /// `address` is known only for a creation.
    Change {
        action: Action,
        id: String,
        address: Option<String>,
        after: Option<Values>,
    },
    ChangeFailed,
    /// The `before_destroy` action of an object has succeeded.
    Invoke {
        id: String,
    },
}

/// The status, the state and the replica after a step.
#[derive(Clone, Default)]
pub(super) struct View {
    /// The provider is withholding a response.
    pub(super) is_paused: bool,
    /// The digest of the plan that is not applied yet.
    pub(super) pending: Option<String>,
    /// The digests of the Runs that applied a plan, or began to. They are read only after a call that changes an object.
    pub(super) applied: BTreeSet<String>,
    /// The addresses in the state Secret, by ID. The provider receives no call for a move.
    pub(super) addresses: BTreeMap<String, String>,
    /// The IDs of the objects that have `skip_destroy` in the state Secret.
    pub(super) retained: BTreeSet<String>,
    /// The value of the output in the state Secret, or 0.
    pub(super) output: u64,
    pub(super) copy: SecretCopy,
    /// The checks that passed in this step.
    pub(super) passes: Vec<Pass>,
    pub(super) replica: ReplicaView,
    pub(super) refresh: RefreshStatus,
    /// The diff of the pending plan says that it is minimal, with the time of the last full check.
    pub(super) is_reviewed_as_minimal: bool,
    /// The changes of pots in `status.holds`.
    pub(super) held: BTreeSet<(String, Action)>,
    /// The users whose approval would not count, according to the status.
    pub(super) excluded_users: BTreeSet<String>,
    /// The `Drifted` condition is true.
    pub(super) is_drifted: bool,
    /// The status says that only a window or a freeze delays the pending plan.
    pub(super) is_delayed: bool,
    pub(super) is_ready: bool,
    /// A `Cancel` or `ForceUnlock` Operation has not ended.
    pub(super) has_open_request: bool,
    /// A run started only after an administrator had released the lock of a killed operator.
    pub(super) has_awaited_dead_lock: bool,
    /// Whether a state edit succeeded, if it ended in this step.
    pub(super) edit_succeeded: Option<bool>,
    /// The reason of the `Ready` condition. It appears in reports, and decides no verdict.
    pub(super) reason: String,
}

#[derive(Clone, Default)]
pub(super) struct ReplicaView {
    pub(super) content: ReplicaContent,
    /// The operator tried to write or delete an object in this step.
    pub(super) is_written: bool,
    /// The `Replicated` condition is true.
    pub(super) is_reported_current: bool,
    /// The reason of that condition, for reports.
    pub(super) reason: String,
}

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum ReplicaContent {
    #[default]
    Absent,
    /// It equals the state in the Secret.
    Current,
    Outdated,
    /// It is the result of the last `foreign-apply`.
    Foreign,
}

/// Whether the state has the `terraform_data` that copies a password, and its output. Neither causes a provider call.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum SecretCopy {
    #[default]
    Absent,
    /// It may have either of them.
    Partial,
    Complete,
}

/// The result, after a user has repaired and approved everything.
#[derive(Default)]
pub(super) struct Ending {
    pub(super) state: State,
    /// The objects of both accounts, by ID.
    pub(super) objects: BTreeMap<String, (Account, Values)>,
}

impl Step {
    pub(super) fn describe(&self) -> Played {
        let mut results = Vec::from_iter(self.view.edit_succeeded.map(|has_succeeded| {
            format!("Operation {}", if has_succeeded { "succeeded" } else { "failed" })
        }));
        results.extend(self.calls.iter().filter_map(|call| match call {
            Call::Plan { .. } => Some("plan".to_owned()),
            Call::Change { action, id, .. } => Some(format!("{action:?} {id}").to_lowercase()),
            Call::Invoke { id } => Some(format!("invoke for {id}")),
            Call::Adopt => Some("import".to_owned()),
            Call::ChangeFailed => Some("failed change".to_owned()),
            Call::Read { .. } | Call::ReadFailed | Call::Import => None,
        }));
        let has_plan = self.calls.iter().any(|call| matches!(call, Call::Plan { .. }));
        results.extend((has_plan && self.view.refresh.is_minimal).then(|| "minimal".to_owned()));
        results.extend(self.view.passes.iter().map(|_| "check passed".to_owned()));
        results.extend(self.view.is_paused.then(|| "paused".to_owned()));
        results.push(self.view.reason.clone());
        let replica = &self.view.replica.reason;
        results.extend((!replica.is_empty() && *replica != self.view.reason).then(|| replica.clone()));
        Played {
            text: self.line.text.clone(),
            results,
        }
    }
}

impl Call {
    pub(super) fn continues_plan(&self) -> bool {
        matches!(self, Self::Read { .. } | Self::ReadFailed | Self::Adopt)
    }
}

impl Action {
    pub(super) fn parse(name: &str) -> Option<Self> {
        match name {
            "create" => Some(Self::Create),
            "update" => Some(Self::Update),
            "delete" => Some(Self::Delete),
            _ => None,
        }
    }
}

/// The addresses of a state, by ID.
pub(super) fn addresses_of(state: &State) -> BTreeMap<String, String> {
    let entry = |(address, instance): (&String, &Instance)| (instance.id.clone(), address.clone());
    state.iter().map(entry).collect()
}

/// Selects the attributes that stories use. Returns `None` for `null`.
pub(super) fn values_of(attributes: &serde_json::Value) -> Option<Values> {
    let value = |name: &str| attributes[name].as_str().unwrap_or_default().to_owned();
    attributes
        .is_object()
        .then(|| ATTRIBUTES.map(|name| (name.to_owned(), value(name))).into())
}

impl std::fmt::Display for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:?} {}", self.action, self.address)
    }
}
