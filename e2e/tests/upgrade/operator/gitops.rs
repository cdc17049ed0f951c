//! Suspensions, handovers and the evidence that a deleted Workspace is still desired keep their effect.

use std::path::Path;

use anyhow::{Result, ensure};
use ashlar_e2e::{condition, message, reason};
use serde_json::{Value, json};

use super::{Check, fleet::record_of, run, states::lease_owners};
use crate::{
    restore::restore,
    support::{
        Build,
        installation::{Installation, is_true},
        interface::crd,
        text,
        user::AUTHOR,
    },
    upgrade::Upgrade,
};

pub(super) const SUSPENSION: &str = "ashlar.dev/suspension";
pub(super) const LAST_SYNC: &str = "ashlar.dev/last-sync";

const CHECKS: &[Check] = &[
    ("handed-over dependent", check_dependent),
    ("successor", check_successor),
    ("requested handover", check_requested_handover),
    ("suspension", check_suspension),
    ("evidence of a move", check_still_desired),
];

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    // Leave the condition as the only evidence of the move.
    cluster.patch("moved", &json!({"metadata": {"managedFields": [{}]}}))?;
    cluster.kubectl(&["delete", "workspace", "network", "--wait=false"])?;
    for name in ["suspended", "waiting"] {
        cluster.set_variable(name, "release", "second")?;
    }
    let _operator = cluster.start_operator()?;
    let failures = run(&upgrade, CHECKS);
    ensure!(failures.is_empty(), "{}", failures.join("\n\n"));
    Ok(())
}

/// Waits until `Ready` reports a suspension for the current generation.
pub(super) fn wait_until_suspended(upgrade: &Upgrade, name: &str) -> Result<Value> {
    upgrade
        .cluster
        .wait(name, "the Workspace is suspended", |workspace| {
            condition(workspace, "Ready").is_some()
                && reason(workspace, "Ready").as_deref() == Some("Suspended")
        })
}

/// The dependent has no Workspace yet, so only its state record shows that it uses `network`.
fn check_dependent(upgrade: &Upgrade) -> Result<()> {
    let workspace = upgrade.cluster.wait_for("network", "AwaitingApproval")?;
    assert_eq!(
        reason(&workspace, "AwaitingApproval").as_deref(),
        Some("StateInUse")
    );
    upgrade.check_state_unchanged("network")
}

/// The output objects name `old`, so only their Lease allows `new` to adopt them.
fn check_successor(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("new", upgrade.cluster);
    let spec = json!({
        "source": upgrade.recorded("workspaces", "network")?["spec"]["source"],
        "state": {"secretSuffix": "old"},
        "outputs": {"secretRef": {"name": "outputs"}, "configMapRef": {"name": "outputs"}},
    });
    cluster.sync_workspace("apps", name, spec)?;
    let record = record_of(&upgrade.recorded("secrets", "tfstate-default-old")?)?;
    let workspace = wait_until_suspended(upgrade, name)?;
    assert_eq!(message(&workspace, "Suspended"), text(&record["suspension"])?);

    cluster.user(AUTHOR).plugin("resume new")?;
    cluster.wait(name, "the plan has no changes", |workspace| {
        is_true(workspace, "Ready") && workspace["status"]["plan"]["standing"] == "Empty"
    })?;
    let (recorded, current) = upgrade.states(name)?;
    for part in ["lineage", "resources", "outputs"] {
        assert_eq!(current[part], recorded[part]);
    }
    for (kind, resource) in [("Secret", "secrets"), ("ConfigMap", "configmaps")] {
        let recorded = upgrade.recorded(resource, "outputs")?;
        let current = cluster.wait_object(
            kind,
            "outputs",
            "the successor has adopted the outputs",
            |object| object["metadata"]["annotations"]["ashlar.dev/outputs-of"] == name,
        )?;
        assert_eq!(current["metadata"]["uid"], recorded["metadata"]["uid"], "{kind}");
        assert_eq!(current["data"], recorded["data"], "{kind}");
        assert_eq!(lease_owners(&recorded).len(), 1, "{kind}");
        assert_eq!(lease_owners(&current), lease_owners(&recorded), "{kind}");
    }
    Ok(())
}

/// Without the annotation, the deletion would destroy the resources.
fn check_requested_handover(upgrade: &Upgrade) -> Result<()> {
    let (secret, cluster) = ("tfstate-default-requested", upgrade.cluster);
    cluster.wait("requested", "the Workspace is deleted", Value::is_null)?;
    assert_eq!(record_of(&cluster.get("secret", secret)?)?["handedOver"], true);
    assert_eq!(cluster.state(secret)?["outputs"]["release"], "first");
    Ok(())
}

/// The current build must compute the recorded trace of the last sync, and restore the suspension from the condition.
fn check_suspension(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("suspended", upgrade.cluster);
    let recorded = upgrade.recorded("workspaces", name)?;
    let annotations = &recorded["metadata"]["annotations"];
    let workspace = wait_until_suspended(upgrade, name)?;
    for key in [SUSPENSION, LAST_SYNC] {
        assert_eq!(
            workspace["metadata"]["annotations"][key],
            text(&annotations[key])?,
            "{key}"
        );
    }
    // The test has replaced the variable that an action would change.
    assert!(is_true(&recorded, "ActionsUnsafe"));
    assert_eq!(reason(&workspace, "ActionsUnsafe"), None);
    cluster.wait_for("waiting", "AwaitingPrune")?;

    let removal = json!({
        "metadata": {"annotations": {SUSPENSION: null, LAST_SYNC: null}},
        "spec": {"suspend": null},
    });
    cluster.sync_patch(name, &removal)?;
    let workspace = wait_until_suspended(upgrade, name)?;
    assert_eq!(workspace["spec"]["suspend"], true);
    assert_eq!(
        workspace["metadata"]["annotations"][SUSPENSION],
        annotations[SUSPENSION]
    );
    upgrade.check_state_unchanged(name)
}

/// The condition has another message once it is the only evidence.
fn check_still_desired(upgrade: &Upgrade) -> Result<()> {
    let name = "moved";
    let recorded = upgrade.recorded("workspaces", name)?;
    upgrade
        .cluster
        .wait(name, "the destroy still needs approval", |workspace| {
            is_true(workspace, "AwaitingApproval")
                && is_true(workspace, "StillDesired")
                && message(workspace, "StillDesired") != message(&recorded, "StillDesired")
        })?;
    upgrade.check_state_unchanged(name)
}
