//! What is stored with a state keeps its effect: pins, one-time requests, history, Operations and retained inputs.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::{
    compare::{assert_continued, ensure_contains},
    support::{
        decode,
        infrastructure::{DIRECTORY, POTS},
        installation::is_true,
        items, poll, read, text,
        user::{AUTHOR, REVIEWER},
    },
    upgrade::Upgrade,
};

/// Creates a Workspace again without its status and UID, so that it has only the recorded state record.
pub(super) fn restore_from_backup(upgrade: &Upgrade, name: &str) -> Result<()> {
    let cluster = upgrade.cluster;
    let recorded = upgrade.recorded("workspaces", name)?;
    cluster.patch(name, &json!({"metadata": {"finalizers": null}}))?;
    cluster.kubectl(&["delete", "workspace", name])?;
    let metadata = json!({"name": name, "annotations": recorded["metadata"]["annotations"]});
    cluster.create("Workspace", &metadata, &recorded["spec"])
}

/// A newer module and a newer provider are available, and the spec still lists a replacement and an action.
pub(super) fn check_record(upgrade: &Upgrade) -> Result<()> {
    let name = "backup";
    let workspace = upgrade.cluster.wait_for(name, "Ready")?;
    let (recorded, current) = (upgrade.recorded_status(name)?, &workspace["status"]);
    for pointer in [
        "/spentPlans",
        "/replaced",
        "/invoked",
        "/providers",
        "/lastHandledProviderUpgrade",
        "/source/modules",
        "/source/lastHandledUpgrade",
    ] {
        let value = recorded
            .pointer(pointer)
            .with_context(|| format!("the fixture lacks {pointer}"))?;
        ensure_contains(value, current.pointer(pointer).unwrap_or(&Value::Null), pointer)?;
    }
    assert_eq!(current["plan"]["standing"], "Empty");
    let (recorded, current) = upgrade.states(name)?;
    assert_eq!(current["resources"], recorded["resources"]);
    let calls = read(&Path::new(DIRECTORY).join("ops.jsonl"))?;
    ensure!(
        !calls.contains(r#""op":"invoke""#),
        "the action was invoked again"
    );
    Ok(())
}

/// The encrypted state is updated, and then replaced with the first release from its recorded history.
pub(super) fn check_history(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster, author) = ("history", upgrade.cluster, upgrade.cluster.user(AUTHOR));
    upgrade.check_no_changes(name)?;
    check_second_owner(upgrade)?;
    cluster.set_variable(name, "release", "third")?;
    assert_eq!(
        cluster.wait_for(name, "Ready")?["status"]["stateEncryptionKey"],
        "first"
    );
    check_outputs(upgrade, "third")?;

    let serial = upgrade.recorded_status(name)?["stateHistory"][0]["serial"].take();
    author.plugin("suspend history")?;
    author.plugin(&format!("state restore history {serial}"))?;
    let (recorded, current) = upgrade.states(name)?;
    assert_continued(recorded, &current);
    assert_eq!(current["outputs"]["release"], "first");
    assert_eq!(
        current["resources"]["terraform_data.keyed"][0]["index_key"],
        "first"
    );
    Ok(())
}

/// The UIDs of the Leases that own an object.
pub(super) fn lease_owners(object: &Value) -> Vec<&Value> {
    items(&object["metadata"]["ownerReferences"])
        .filter(|owner| owner["kind"] == "Lease")
        .map(|owner| &owner["uid"])
        .collect()
}

/// The output objects get the Lease of their state as a second owner, even if no output changes.
fn check_second_owner(upgrade: &Upgrade) -> Result<()> {
    for (kind, resource) in [("Secret", "secrets"), ("ConfigMap", "configmaps")] {
        let current = upgrade
            .cluster
            .wait_object(kind, "outputs", "a Lease owns the outputs", |object| {
                lease_owners(object).len() == 1
            })?;
        ensure_contains(
            &upgrade.recorded(resource, "outputs")?["metadata"]["ownerReferences"],
            &current["metadata"]["ownerReferences"],
            resource,
        )?;
    }
    Ok(())
}

/// The Workspace still owns its output objects.
fn check_outputs(upgrade: &Upgrade, release: &str) -> Result<()> {
    let (secret, map) = poll("the outputs are updated", || {
        let (secret, map) = (
            upgrade.cluster.get("secret", "outputs")?,
            upgrade.cluster.get("configmap", "outputs")?,
        );
        let is_updated =
            decode(&secret["data"]["release"])? == release.as_bytes() && map["data"]["release"] == release;
        Ok(is_updated.then_some((secret, map)))
    })?;
    assert_eq!(decode(&secret["data"]["password"])?, b"from-secret");
    for (resource, current) in [("secrets", secret), ("configmaps", map)] {
        for field in ["uid", "labels"] {
            let recorded = upgrade.recorded(resource, "outputs")?;
            ensure_contains(
                &recorded["metadata"][field],
                &current["metadata"][field],
                resource,
            )?;
        }
    }
    Ok(())
}

/// The pending Operation is approved by its recorded digest, and the completed one is not repeated.
pub(super) fn check_operations(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster, author) = ("operation", upgrade.cluster, upgrade.cluster.user(AUTHOR));
    let (digest, status) = (upgrade.recorded_digest(name)?, upgrade.recorded_status(name)?);
    upgrade.check_state_unchanged(name)?;
    cluster.user(REVIEWER).approve(name, &digest)?;
    check_final_phase(upgrade, text(&status["plan"]["operation"]["name"])?, "Succeeded")?;
    upgrade.apply_run(&digest)?;
    upgrade.check_stored_plan_kept(&digest)?;
    let (recorded, current) = upgrade.states(name)?;
    assert_continued(recorded, &current);
    let moved = &recorded["resources"]["terraform_data.old"];
    assert_eq!(items(moved).count(), 1);
    assert_eq!(&current["resources"]["terraform_data.new"], moved);

    cluster.kubectl(&["delete", "operation", "completed"])?;
    author.create(
        "Operation",
        "completed",
        &upgrade.recorded("operations", "completed")?["spec"],
    )?;
    check_final_phase(upgrade, "completed", "Skipped")?;
    author.plugin("resume operation")?;
    cluster
        .wait(name, "the configuration matches the state", |workspace| {
            is_true(workspace, "Ready") && workspace["status"]["plan"]["standing"] == "Empty"
        })
        .map(drop)
}

fn check_final_phase(upgrade: &Upgrade, operation: &str, expected: &str) -> Result<()> {
    let status = poll(&format!("Operation {operation} has ended"), || {
        let status = upgrade.cluster.get("operation", operation)?["status"].take();
        let has_ended = matches!(status["phase"].as_str(), Some("Succeeded" | "Failed" | "Skipped"));
        Ok(has_ended.then_some(status))
    })?;
    ensure!(
        status["phase"] == expected,
        "Operation {operation} has the status {status:#}"
    );
    Ok(())
}

/// The source, the environment, the ProviderConfig and its Secret exist only in the retained copy.
pub(super) fn check_retained_inputs(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("retained", upgrade.cluster);
    let pot = Path::new(POTS).join("pot-retained-1.json");
    ensure!(
        pot.exists(),
        "the resource was destroyed before its Workspace was deleted"
    );
    cluster.kubectl(&["delete", "workspace", name, "--wait=false"])?;
    cluster.wait(name, "the Workspace is deleted", Value::is_null)?;
    ensure!(!pot.exists(), "the resource was not destroyed");
    assert_eq!(cluster.get("secret", "tfstate-default-retained")?, Value::Null);
    Ok(())
}

/// The state of a deleted namespace remains in the operator's namespace.
pub(super) fn check_moved(upgrade: &Upgrade) -> Result<()> {
    let secret = upgrade
        .recorded_list("secrets")
        .find(|secret| secret["metadata"]["annotations"]["ashlar.dev/moved-from"].is_string())
        .context("the fixture has no moved state")?;
    let name = text(&secret["metadata"]["name"])?;
    assert_eq!(upgrade.cluster.get("secret", name)?["data"], secret["data"]);
    assert_eq!(upgrade.cluster.state(name)?["outputs"]["release"], "first");
    Ok(())
}
