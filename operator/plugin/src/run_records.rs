//! Lists the Runs of Workspaces, for `runs`, `logs` and `explain`.

use ashlar_api::{PULL_REQUEST_LABEL, Run, RunReport, RunSpec, WORKSPACE_LABEL};
use kube::{Client, api::ListParams};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::{
    cluster::{self, Scope, decode_or_warn},
    output::Metadata,
};

/// The fields of a Run that the commands show.
#[derive(Deserialize)]
pub(crate) struct RunRecord {
    pub(crate) metadata: Metadata,
    pub(crate) spec: RunSpec,
    #[serde(default)]
    pub(crate) status: RunReport,
}

/// Returns the Runs of the Workspace with this UID, or of all Workspaces in `scope`. They are sorted oldest first, and
/// each comes with its JSON text.
pub(crate) async fn list(
    client: &Client,
    workspace_uid: Option<&str>,
    scope: Scope,
) -> anyhow::Result<Vec<(RunRecord, Box<RawValue>)>> {
    // Both selectors exclude the Runs of previews, which have the label of their PullRequest instead of the Workspace's.
    let selector = match workspace_uid {
        Some(uid) => format!("{WORKSPACE_LABEL}={uid}"),
        None => format!("!{PULL_REQUEST_LABEL}"),
    };
    let objects = cluster::list::<Run>(client, scope, &ListParams::default().labels(&selector)).await?;

    let mut runs: Vec<(RunRecord, _)> = objects
        .into_iter()
        .filter_map(|object| Some((decode_or_warn(&object)?, object)))
        .collect();
    runs.sort_by_key(|(record, _)| record.spec.requested_at.0);
    Ok(runs)
}
