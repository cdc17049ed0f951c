//! Records suspensions, handovers, the Lease that owns the outputs, and the conditions of Workspaces that Argo CD tracks.

use std::path::Path;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use super::{KINDS, create_workspace};
use crate::{
    cluster::inline,
    modules::BASIC,
    objects,
    support::{
        Build,
        argo_cd::tracking_id,
        installation::{Installation, is_true},
        interface::crd,
        user::AUTHOR,
    },
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    let operator = cluster.start_operator()?;
    for name in ["network", "requested"] {
        create_workspace(&cluster, name, destroyable())?;
    }
    record_handover(&cluster)?;
    record_suspension(&cluster)?;
    record_move(&cluster)?;
    for name in ["network", "requested"] {
        wait_until_idle(&cluster, name, "Ready")?;
    }
    drop(operator);
    request_handover(&cluster)?;
    objects::save(&cluster, &objects::list_with_owners(&cluster, KINDS)?, output)
}

fn destroyable() -> Value {
    json!({"source": inline(BASIC), "deletionPolicy": "Destroy"})
}

fn wait_until_idle(cluster: &Installation, name: &str, kind: &str) -> Result<()> {
    cluster
        .wait(
            name,
            &format!("{kind} is True and no run is active"),
            |workspace| is_true(workspace, kind) && workspace["status"]["run"].is_null(),
        )
        .map(drop)
}

pub(super) fn suspend(cluster: &Installation, name: &str) -> Result<()> {
    wait_until_idle(cluster, name, "Ready")?;
    cluster
        .user(AUTHOR)
        .plugin(&format!("suspend {name} --reason maintenance"))?;
    wait_until_idle(cluster, name, "Suspended")
}

/// Leaves the state and the outputs of a suspended dependent of `network`.
fn record_handover(cluster: &Installation) -> Result<()> {
    let (name, mut spec) = ("old", destroyable());
    spec["dependsOn"] = json!([{"name": "network"}]);
    spec["outputs"] = json!({"secretRef": {"name": "outputs"}, "configMapRef": {"name": "outputs"}});
    cluster.sync_workspace("apps", name, spec)?;
    suspend(cluster, name)?;
    cluster.kubectl(&["delete", "workspace", name, "--wait=false"])?;
    cluster.user(AUTHOR).plugin("handover old --timeout 3m").map(drop)
}

/// `waiting` names the state of `suspended`, which has a variable that an Argo CD action would change.
fn record_suspension(cluster: &Installation) -> Result<()> {
    let name = "suspended";
    let source = inline(&format!(r#"{BASIC}variable "rules" {{ default = [] }}"#));
    let spec = json!({"source": source, "variables": [{"name": "rules", "value": [{}]}]});
    cluster.sync_workspace("infra", name, spec)?;
    suspend(cluster, name)?;
    wait_until_idle(cluster, name, "ActionsUnsafe")?;
    let successor = json!({"source": source, "state": {"secretSuffix": name}});
    cluster.sync_workspace("infra", "waiting", successor)?;
    wait_until_idle(cluster, "waiting", "AwaitingPrune")
}

/// Another Application claims a deleted Workspace.
fn record_move(cluster: &Installation) -> Result<()> {
    let name = "moved";
    cluster.sync_workspace("first", name, destroyable())?;
    wait_until_idle(cluster, name, "Ready")?;
    cluster.kubectl(&["delete", "workspace", name, "--wait=false"])?;
    cluster.sync_patch(
        name,
        &json!({"metadata": {"annotations": tracking_id("second", name)}}),
    )?;
    cluster.wait_for(name, "StillDesired")?;
    wait_until_idle(cluster, name, "AwaitingApproval")
}

/// No operator is running, so the plugin times out and its request remains.
fn request_handover(cluster: &Installation) -> Result<()> {
    let name = "requested";
    cluster.kubectl(&["delete", "workspace", name, "--wait=false"])?;
    let result = cluster.user(AUTHOR).plugin("handover requested --timeout 1s");
    ensure!(
        cluster.get("workspace", name)?["metadata"]["annotations"]["ashlar.dev/handover"].is_string(),
        "the plugin did not request the handover of Workspace {name}: {result:?}"
    );
    Ok(())
}
