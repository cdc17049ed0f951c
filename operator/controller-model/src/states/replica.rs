//! What runs report and readers know about the state's *replica*: the copy of the state in a backend outside the cluster.

use ashlar_api::{ReplicaPhase, Workspace};
use serde::{Deserialize, Serialize};

use crate::reporting::bookkeeping::{Bookkeeping, ReplicaComparison};

/// Whether the Workspace's state may come from an outdated backup, because no comparison with its replica has ruled
/// that out. Other Workspaces must not act on the outputs of such a state.
pub fn awaits_comparison(workspace: &Workspace) -> bool {
    if workspace.spec.replica().is_none() {
        return false;
    }
    let Some(status) = &workspace.status else {
        return true;
    };

    match Bookkeeping::read(status).replica_comparison {
        Some(ReplicaComparison::Awaited) => true,
        Some(ReplicaComparison::Passed(uid) | ReplicaComparison::Unnecessary(uid)) => {
            Some(uid) != workspace.metadata.uid
        }
        // The operator has not read the state yet.
        None => status.state.is_none() && status.plan.is_none(),
    }
}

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
