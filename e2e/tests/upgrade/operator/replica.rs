//! Outdated replicas are overwritten, a recovery still holds changes, and kept files are not planned again, even after a rename.

use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::object_server::ObjectServer;
use serde_json::{Value, json};

use super::holds::check_held;
use crate::{
    restore::restore,
    support::{Build, installation::Installation, interface::crd, read},
    upgrade::Upgrade,
};

/// The replicas of these Workspaces have an earlier state, which only the ledger identifies as Ashlar's own.
const OUTDATED: [&str; 2] = ["plain", "encrypted"];

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    let server = ObjectServer::start()?;
    server.set_unavailable(true);
    cluster.patch_object("configmap", "endpoint", &json!({"data": {"url": server.url()}}))?;
    let digest = upgrade.recorded_digest("pending")?;
    cluster.approve_digest("pending", &digest)?;
    let _operator = cluster.start_operator()?;

    check_replicas(&upgrade, &server, fixture)?;
    check_held(&upgrade, "recovered", "StateRecovered")?;
    upgrade.check_no_changes("kept")?;
    check_rename(&upgrade)?;
    // This apply keeps only the files that the recorded plan lists as restored.
    upgrade.check_stored_plan_applied("pending")?;
    let status = upgrade.replan("pending", "Ready")?;
    assert_eq!(status["plan"]["standing"], "Empty");
    Ok(())
}

/// The recorded files are encrypted for the UID of `kept`, so its successor can read only a copy that belongs to the state.
fn check_rename(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("renamed", upgrade.cluster);
    let mut spec = upgrade.recorded("workspaces", "kept")?["spec"].take();
    spec["state"] = json!({"secretSuffix": "kept"});
    // An automatic apply would write a lost file again.
    spec["approval"] = json!({"policy": "Manual"});
    cluster.kubectl(&["delete", "workspace", "kept", "--timeout=3m"])?;
    cluster.create("Workspace", &json!({"name": name}), &spec)?;
    let status = cluster.wait_for_outcome(name)?["status"].take();
    assert_eq!(status["plan"]["standing"], "Empty", "{status:#}");
    Ok(())
}

fn check_replicas(upgrade: &Upgrade, server: &ObjectServer, fixture: &Path) -> Result<()> {
    let cluster = upgrade.cluster;
    // During the outage, only the recorded status has the replica's serial. Another hash of the settings would discard it.
    for name in OUTDATED {
        let object = read(&fixture.join(format!("{name}.json")))?;
        server.put(&format!("states/{name}"), object.into_bytes());
        let recorded = upgrade.recorded_status(name)?["replica"].take();
        cluster.annotate(name, "ashlar.dev/requestedAt", "outage")?;
        let workspace = cluster.wait(name, "the replica is checked again", |workspace| {
            let replica = &workspace["status"]["replica"];
            replica["phase"] == "Unreachable" && replica["checkedFor"] != recorded["checkedFor"]
        })?;
        assert_eq!(
            workspace["status"]["replica"]["serial"], recorded["serial"],
            "{name}"
        );
    }
    server.set_unavailable(false);
    for name in OUTDATED {
        cluster.annotate(name, "ashlar.dev/requestedAt", "available")?;
        let workspace = cluster.wait(name, "the replica is read", |workspace| {
            let phase = workspace["status"]["replica"]["phase"].as_str();
            matches!(phase, Some("Current" | "Conflict"))
        })?;
        let replica = &workspace["status"]["replica"];
        assert_eq!(replica["phase"], "Current", "{replica:#}");
        let object = server.get(&format!("states/{name}"));
        let state: Value = serde_json::from_slice(&object.context("the replica does not exist")?)?;
        assert_eq!(state["outputs"]["release"]["value"], "second", "{name}");
    }
    Ok(())
}
