//! What runs report and readers know about the state's *replica*: the copy of the state in a backend outside the cluster.

use ashlar_api::ReplicaPhase;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ReplicaReport {
    /// `Pending` means that the run wrote nothing, because it was stopped or only had to compare the states.
    pub phase: ReplicaPhase,
    /// Empty if the run could not determine it.
    pub location: String,
    /// The location that was written before, if the run has changed it.
    #[serde(default)]
    pub former_location: Option<String>,
    pub message: String,
    /// The lineage and serial of the Workspace's state, if the replica now has that state.
    pub version: Option<(String, i64)>,
    /// Whether the run found no conflict, although it did not write the replica.
    pub is_checked: bool,
}

impl ReplicaReport {
    /// Whether the run has compared the replica with the state, and found neither a conflict nor a lock.
    pub fn rules_out_conflict(&self) -> bool {
        self.phase == ReplicaPhase::Current || self.is_checked
    }

    pub fn problem(phase: ReplicaPhase, message: impl Into<String>) -> Self {
        Self {
            phase,
            message: message.into(),
            ..Self::default()
        }
    }
}
