//! Applies that are cancelled, exceed their timeout, or end with the operator.

use anyhow::Result;
use ashlar_e2e::reason;
use serde_json::json;

use super::{closed_window, create_workspace, encrypted, manual, release_again};
use crate::{
    cluster::inline,
    modules::slow,
    support::{installation::Installation, user::AUTHOR},
};

/// Leaves a plan of the Workspace `interrupted` pending, for [`start_apply`].
pub(super) fn prepare(cluster: &Installation) -> Result<()> {
    for name in ["cancelled", "continued"] {
        create_workspace(cluster, name, json!({"source": inline(&slow("30s"))}))?;
    }
    // The test repeats this change, so it is short.
    let spec = json!({"source": inline(&slow("8s")), "state": encrypted()});
    create_workspace(cluster, "interrupted", spec)?;
    release_again(cluster, "interrupted", manual())?;
    cancel(cluster)?;
    time_out(cluster)?;
    cluster.wait_for("interrupted", "AwaitingApproval").map(drop)
}

/// Approves the pending plan, and waits until its slow change has started.
pub(super) fn start_apply(cluster: &Installation, name: &str) -> Result<()> {
    cluster.approve(name)?;
    wait_for_slow_change(cluster, name)
}

fn wait_for_slow_change(cluster: &Installation, name: &str) -> Result<()> {
    cluster
        .wait(name, "the slow change has started", |workspace| {
            let run = &workspace["status"]["run"];
            run["phase"] == "Applying" && run["progress"]["current"].to_string().contains("time_sleep.slow")
        })
        .map(drop)
}

fn cancel(cluster: &Installation) -> Result<()> {
    let name = "cancelled";
    release_again(cluster, name, json!({}))?;
    wait_for_slow_change(cluster, name)?;
    cluster.user(AUTHOR).plugin("cancel cancelled")?;
    cluster
        .wait(name, "the apply is cancelled", |workspace| {
            reason(workspace, "Ready").as_deref() == Some("Cancelled")
        })
        .map(drop)
}

/// The approval of the apply covers the plan of the remaining changes, which a window delays.
fn time_out(cluster: &Installation) -> Result<()> {
    let name = "continued";
    let spec = json!({"approval": {"policy": "Manual"}, "timeout": "15s", "retryInterval": "1s"});
    release_again(cluster, name, spec)?;
    start_apply(cluster, name)?;
    cluster.patch(
        name,
        &json!({"spec": {"applyWindows": closed_window(), "timeout": null}}),
    )?;
    cluster
        .wait(name, "the remaining changes are planned", |workspace| {
            workspace["status"]["continuation"]["remainder"].is_string()
        })
        .map(drop)
}
