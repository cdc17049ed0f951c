//! The rules of `spec.outputs.shareWith`, and the part of a state that `terraform_remote_state` receives.
//!
//! The *producer* is the Workspace whose outputs are shared, and a *reader* is a Workspace that uses them. An output is
//! *withheld* if it contains a secret but is not marked as sensitive. The status omits the value of such an output.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_api::{ObservedInput, OutputStatus, Workspace, WorkspaceKey};
use ashlar_ownership::replica::awaits_comparison;
use ashlar_store::{
    Recovered,
    kube::{Payload, Slot},
};
use ashlar_value::{Marks, Type, Value, json};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use crate::states::{
    state::state_identity,
    state_record::StateRecord,
    withheld::{self, NamedSecret},
};

/// The length limit of a namespace's name.
const MAX_NAMESPACE_BYTES: usize = 63;

/// Whether `spec.outputs.shareWith` lists the namespace.
pub fn shares_with(workspace: &Workspace, namespace: &str) -> bool {
    let mut namespaces = workspace
        .spec
        .outputs
        .iter()
        .flat_map(|outputs| &outputs.share_with);
    namespaces.any(|shared| shared == namespace)
}

/// Whether the state is the one in the Workspace's status, or a later version of it.
pub fn is_current(producer: &Workspace, stored: &Recovered) -> bool {
    ProducerStatus::of(producer).accepts(stored)
}

/// The kind of an entry in `status.inputs.observed` that describes the state of a dependency.
pub const OBSERVED_WORKSPACE: &str = "Workspace";

/// Records which state of `producer` supplied a Workspace's variables.
pub fn observed_state(producer: &WorkspaceKey, stored: &Recovered) -> ObservedInput {
    ObservedInput {
        kind: OBSERVED_WORKSPACE.to_owned(),
        name: producer.to_string(),
        hash: state_identity(stored).serial.to_string(),
    }
}

/// The serials of the producers' states that the reader's status is based on, each with the producer's
/// `NAMESPACE/NAME`. If one of those states now has a higher serial, the reader's status is outdated, even if it
/// reports success.
pub fn observed_serials(reader: &Workspace) -> impl Iterator<Item = (&str, i64)> {
    let inputs = reader.status.iter().flat_map(|status| &status.inputs);
    let states = inputs
        .flat_map(|inputs| &inputs.observed)
        .filter(|input| input.kind == OBSERVED_WORKSPACE);
    states.filter_map(|input| Some((input.name.as_str(), input.hash.parse().ok()?)))
}

/// The part of a producer's status that a reader needs. It contains no output values.
#[derive(Default, Serialize, Deserialize)]
pub struct ProducerStatus {
    /// The lineage and serial of the state in the status.
    expected: Option<(String, i64)>,
    /// The outputs that the status reports as withheld.
    pub withheld: Vec<OutputStatus>,
    /// See [`awaits_comparison`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub awaits_comparison: bool,
}

impl ProducerStatus {
    /// The status of a producer with a replica, whose state has been restored before the Workspace itself.
    pub fn before_restore() -> Self {
        Self {
            awaits_comparison: true,
            ..Self::default()
        }
    }

    pub fn of(producer: &Workspace) -> Self {
        let awaits_comparison = awaits_comparison(producer);
        let Some(status) = &producer.status else {
            return Self {
                awaits_comparison,
                ..Self::default()
            };
        };
        Self {
            awaits_comparison,
            expected: status
                .state
                .as_ref()
                .map(|state| (state.lineage.clone(), state.serial)),
            withheld: status
                .outputs
                .iter()
                .filter(|output| output.withheld)
                .cloned()
                .collect(),
        }
    }

    /// Whether the state is the expected one, or a later version of it.
    pub fn accepts(&self, stored: &Recovered) -> bool {
        let found = state_identity(stored);
        self.expected
            .as_ref()
            .is_none_or(|(lineage, serial)| *lineage == found.lineage && *serial <= found.serial)
    }
}

/// A state of the `kubernetes` backend, as a module names it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StateName {
    pub namespace: String,
    /// The Terraform workspace.
    pub workspace: String,
    pub suffix: String,
}

impl StateName {
    /// The location of the state in the cluster, or `None` if no Secret can have this name.
    pub fn slot(&self) -> Option<Slot> {
        let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
        let is_namespace = (1..=MAX_NAMESPACE_BYTES).contains(&self.namespace.len())
            && self.namespace.bytes().all(is_allowed);
        if !is_namespace {
            return None;
        }

        Slot::new(&self.namespace, &self.workspace, &self.suffix, BTreeMap::new()).ok()
    }
}

/// The outputs of a state, without its resources.
#[derive(Serialize, Deserialize)]
pub struct StateOutputs {
    /// Each value as JSON with its type, and whether it is sensitive.
    outputs: BTreeMap<String, (ByteBuf, bool)>,
    /// The secret strings that the withheld outputs contain.
    pub withheld: Vec<NamedSecret>,
}

impl StateOutputs {
    /// Extracts the outputs of a state. `reported` is `status.outputs` of the state's Workspace.
    pub fn of(stored: &Recovered, reported: &[OutputStatus]) -> Result<Self, String> {
        let positions = withheld::with_reported(StateRecord::read(stored).baseline.withheld, reported);

        let mut outputs = BTreeMap::new();
        let mut withheld = Vec::new();
        for (name, output) in &stored.state.outputs {
            let encoded = json::encode(&output.value, &Type::Dynamic)
                .map_err(|_| format!("Failed to encode the output {name:?}."))?;
            outputs.insert(name.to_string(), (encoded.into(), output.sensitive));
            if let Some(positions) = positions.get(&**name) {
                withheld.extend(withheld::secrets(&output.value, positions));
            }
        }
        Ok(Self { outputs, withheld })
    }

    /// The values, with their sensitive marks.
    pub fn values(&self) -> Result<BTreeMap<Arc<str>, Value>, String> {
        let values = self.outputs.iter().map(|(name, (encoded, sensitive))| {
            let value = json::decode(encoded, &Type::Dynamic)
                .map_err(|_| format!("Failed to decode the output {name:?}."))?;
            let marks = if *sensitive { Marks::SENSITIVE } else { Marks::NONE };
            Ok((name.as_str().into(), value.with_marks(marks)))
        });
        values.collect()
    }
}

/// A Job's request for shared outputs. A Job cannot read other namespaces or Workspaces itself.
#[derive(Serialize, Deserialize)]
pub struct OutputsQuery {
    pub id: String,
    pub state: StateName,
    /// Asks for the [`ProducerStatus`] of a state in the Job's namespace, instead of its outputs.
    #[serde(default)]
    pub only_status: bool,
}

/// The operator's response to the [`OutputsQuery`] with the same ID.
#[derive(Serialize, Deserialize)]
pub struct OutputsResponse {
    pub id: String,
    /// The location of the [`StateOutputs`], or `None` if the state is missing or not shared.
    pub outputs: Result<Option<Payload>, String>,
    #[serde(default)]
    pub producer: ProducerStatus,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_namespace_cannot_change_the_path_of_a_request() {
        for (namespace, is_valid) in [("team-1", true), ("", false), ("a/../b", false), ("a?b", false)] {
            let name = StateName {
                namespace: namespace.to_owned(),
                workspace: "default".to_owned(),
                suffix: "app".to_owned(),
            };
            assert_eq!(name.slot().is_some(), is_valid, "{namespace}");
        }
    }
}
