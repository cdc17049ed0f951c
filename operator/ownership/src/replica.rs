//! Determines whether a Workspace's state is known to be the latest one.

use ashlar_api::Workspace;
use serde::{Deserialize, Serialize};

/// The version of the facts in a Workspace's `status.internal`.
pub const BOOKKEEPING_VERSION: u32 = 1;

/// Whether a state that may come from an outdated backup has been compared with its replica.
///
/// The values are the Workspace's UID, because a backup tool can restore the status.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ReplicaComparison {
    /// The comparison is due.
    Awaited,
    /// A comparison found no conflict.
    Passed(String),
    /// The Workspace has written the state itself, so it needs no comparison.
    Unnecessary(String),
}

/// Whether the Workspace's state may come from an outdated backup, because no comparison with its replica has ruled
/// that out. Other Workspaces must not act on the outputs of such a state.
pub fn awaits_comparison(workspace: &Workspace) -> bool {
    if workspace.spec.replica().is_none() {
        return false;
    }
    let Some(status) = &workspace.status else {
        return true;
    };

    let facts = status
        .internal
        .as_ref()
        .filter(|facts| facts["version"] == BOOKKEEPING_VERSION);
    match facts.and_then(|facts| ReplicaComparison::deserialize(&facts["replicaComparison"]).ok()) {
        Some(ReplicaComparison::Awaited) => true,
        Some(ReplicaComparison::Passed(uid) | ReplicaComparison::Unnecessary(uid)) => {
            Some(uid) != workspace.metadata.uid
        }
        // The operator has not read the state yet.
        None => status.state.is_none() && status.plan.is_none(),
    }
}
