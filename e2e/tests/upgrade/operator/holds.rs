//! Holds stay in effect, and the causes of changes are still recognized.

use std::path::Path;

use anyhow::{Result, ensure};
use ashlar_e2e::reason;
use serde_json::json;

use super::{plans, states};
use crate::{
    restore::restore,
    support::{
        Build,
        infrastructure::{Infrastructure, pot_file},
        installation::{Installation, is_true},
        interface::crd,
        items, list_files, read_json, temporary_directory, write,
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    infrastructure.restore(fixture)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    let mirror = temporary_directory()?;
    let mut values = Infrastructure::chart_values().to_vec();
    values.push(with_recorded_kiln(build, mirror.path())?);
    cluster.install_chart(&values)?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;
    states::restore_from_backup(&upgrade, "held-record")?;
    // Only the recorded holds remain of the rejections.
    cluster.kubectl(&["delete", "planapprovals", "--all"])?;
    let _operator = cluster.start_operator()?;

    for name in ["held-status", "held-record"] {
        check_held(&upgrade, name, "ApprovalRejected")?;
        cluster.approve(name)?;
        cluster.wait_for(name, "Ready")?;
    }
    plans::check_drift(&upgrade)?;
    check_observed_drift(&upgrade)?;
    check_missing_object(&upgrade)
}

/// Fills a mirror with a `kiln` whose provider block has the recorded schema. Returns the chart value that prefers this mirror.
fn with_recorded_kiln(build: &Build, mirror: &Path) -> Result<String> {
    let common = build.mirror()?;
    for program in list_files(&common.join("forge.test/studio/kiln/1.0.0"))? {
        let copy = mirror.join(program.strip_prefix(common)?);
        write(&copy.with_file_name("no-logins"), "")?;
        std::fs::copy(&program, copy)?;
    }
    Ok(format!(
        "providerMirrors={{{},{}}}",
        mirror.display(),
        common.display()
    ))
}

/// Changes a variable that affects no deletion. The new plan must still wait for an approval.
pub(super) fn check_held(upgrade: &Upgrade, name: &str, hold: &str) -> Result<()> {
    let cluster = upgrade.cluster;
    let recorded = upgrade.recorded("workspaces", name)?;
    let mut variables = Vec::from_iter(items(&recorded["spec"]["variables"]).cloned());
    variables.push(json!({"name": "password", "value": "changed"}));
    cluster.patch(name, &json!({"spec": {"variables": variables}}))?;
    let status = cluster.wait_for(name, "AwaitingApproval")?["status"].take();
    assert_ne!(status["plan"]["digest"], upgrade.recorded_digest(name)?, "{name}");
    assert_eq!(status["holds"][0]["reason"], hold, "{name}");
    upgrade.check_state_unchanged(name)
}

/// The drifted value is in the state, so only the record distinguishes it from a change to the configuration.
fn check_observed_drift(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("observed", upgrade.cluster);
    cluster.patch(
        name,
        &json!({"spec": {"mode": "Manage", "driftDetection": {"mode": "Report"}}}),
    )?;
    cluster.wait(name, "the drift is reported", |workspace| {
        reason(workspace, "Ready").as_deref() == Some("DriftDetected")
    })?;
    let pot = read_json(&pot_file(name)?)?;
    assert_eq!(pot["attributes"]["glaze"], "blue");
    Ok(())
}

/// The provider's inputs still have their recorded hash, so its only object is created again without an approval.
fn check_missing_object(upgrade: &Upgrade) -> Result<()> {
    let name = "missing";
    let applied = upgrade.recorded_status(name)?["lastAppliedPlan"].take();
    let workspace = upgrade
        .cluster
        .wait(name, "the missing object is noticed", |workspace| {
            workspace["status"]["lastAppliedPlan"] != applied || workspace["status"]["holds"].is_array()
        })?;
    ensure!(
        !is_true(&workspace, "AwaitingApproval"),
        "{:#}",
        workspace["status"]
    );
    pot_file(name).map(drop)
}
