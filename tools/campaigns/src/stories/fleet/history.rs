//! The record of a fleet story, which is all that the judge receives.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::delivery::ApplicationStatus;
use super::event::{Event, Line};
use super::situation::Situation;
use crate::stories::audience::Publication;
use crate::stories::outcome::Played;
use crate::stories::refresh::Access;

#[derive(Default)]
pub(super) struct History {
    /// The events that took effect.
    pub(super) steps: Vec<Step>,
    /// The step at which the user had approved and adopted everything, but had not restored any input.
    pub(super) checkpoint: Option<usize>,
    /// Absent if the story was not played to its end.
    pub(super) ending: Option<Ending>,
}

/// One event, and the operator's reactions until it was idle or stopped.
pub(super) struct Step {
    pub(super) line: Line,
    /// Why the request failed. The setup is then unchanged.
    pub(super) error: Option<String>,
    pub(super) calls: Vec<Call>,
    pub(super) accesses: Vec<Access>,
    /// The situation at the end of the step.
    pub(super) now: Situation,
    pub(super) published: Vec<Publication>,
    pub(super) outputs: Outputs,
}

/// The UIDs of the output Secrets and ConfigMaps, by keys such as `net-outputs.secrets`.
pub(super) type Outputs = BTreeMap<String, String>;

/// A successful change in the provider's log.
#[derive(Clone)]
pub(super) enum Call {
    /// A creation or an update.
    Write(Object),
    /// Has the ID.
    Delete(String),
}

#[derive(Clone)]
pub(super) struct Object {
    pub(super) id: String,
    pub(super) stack: String,
    /// The revision of the module that wrote it.
    pub(super) revision: usize,
    /// The IDs of the objects that it uses.
    pub(super) uses: Vec<String>,
}

/// Objects by ID.
pub(super) type Objects = BTreeMap<String, Object>;

/// The result, after a user has repaired and approved everything.
#[derive(Default)]
pub(super) struct Ending {
    /// The objects that the provider has.
    pub(super) objects: Objects,
    /// For each stack with a state, the IDs in it, or why it cannot be read.
    pub(super) states: BTreeMap<String, Result<BTreeSet<String>, String>>,
}

impl History {
    /// Whether the story cannot continue. A rejected deletion of the namespace is the only expected error.
    pub(super) fn is_stuck(&self) -> bool {
        let last = self.steps.last();
        last.is_some_and(|step| {
            (step.error.is_some() && step.line.event != Event::DeleteNamespace) || step.now.is_hung()
        })
    }
}

impl Step {
    pub(super) fn describe(&self) -> Played {
        let mut results = Vec::from_iter(self.error.iter().map(|error| format!("failed: {error:.300}")));
        results.extend(self.calls.iter().map(|call| match call {
            Call::Write(object) => format!("write {} at {} {:?}", object.id, object.revision, object.uses),
            Call::Delete(id) => format!("delete {id}"),
        }));
        let waiting = self.now.workspaces.iter().filter(|workspace| !workspace.is_ready);
        results.extend(waiting.map(|workspace| format!("{} is {}", workspace.name, workspace.reason)));
        let unsynced = self
            .now
            .applications
            .iter()
            .filter(|application| !application.is_synced());
        results.extend(unsynced.map(ApplicationStatus::describe));
        Played {
            text: self.line.text.clone(),
            results,
        }
    }
}

impl Call {
    pub(super) fn apply_to(&self, objects: &mut Objects) {
        match self {
            Self::Write(object) => objects.insert(object.id.clone(), object.clone()),
            Self::Delete(id) => objects.remove(id),
        };
    }
}

impl Object {
    /// Reads the attributes of a pot that [`manifest`](super::manifest) declares.
    pub(super) fn of(attributes: &Value) -> Option<Self> {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        Some(Self {
            id: text(&attributes["id"])?,
            stack: text(&attributes["name"])?,
            revision: attributes["glaze"].as_str()?.parse().ok()?,
            uses: attributes["parts"].as_array()?.iter().filter_map(text).collect(),
        })
    }
}

/// The stacks that have an object.
pub(super) fn stacks_of(objects: &Objects) -> BTreeSet<String> {
    objects.values().map(|object| object.stack.clone()).collect()
}
