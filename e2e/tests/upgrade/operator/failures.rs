//! The records of failed and recurring changes keep their effect, and problems keep their start times.

use std::{fs, path::Path};

use anyhow::Result;
use ashlar_e2e::reason;
use serde_json::{Value, json};

use super::jobs;
use crate::{
    restore::restore,
    support::{
        Build,
        infrastructure::{Infrastructure, pot_file},
        installation::Installation,
        interface::crd,
        read_json,
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    infrastructure.restore(fixture)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    cluster.install_chart(&Infrastructure::chart_values())?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;

    let _runner = jobs::start_queued(&upgrade, ["job-to-plan"])?;
    let report = jobs::finish_queued(&upgrade, "job-to-plan")?;
    assert!(report.contains("returns after every apply"), "{report}");

    cluster.patch(
        "updated",
        &json!({"spec": {"plan": {"targets": ["terraform_data.none"]}}}),
    )?;
    cluster.patch("hidden", &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    fs::remove_file(pot_file("hidden")?)?;
    let _operator = cluster.start_operator()?;

    check_unconfirmed_update(&upgrade, "updated")?;
    check_recurring_change(&upgrade, "recurring")?;
    let warnings = upgrade.replan("hidden", "AwaitingApproval")?["plan"]["warnings"].take();
    assert!(warnings.to_string().contains("did not recreate"), "{warnings}");
    Ok(())
}

fn check_unconfirmed_update(upgrade: &Upgrade, name: &str) -> Result<()> {
    let cluster = upgrade.cluster;
    let workspace = cluster.wait(name, "the update is unconfirmed", |workspace| {
        reason(workspace, "Ready").as_deref() == Some("UpdateUnconfirmed")
    })?;
    assert_same_time(upgrade, name, &workspace["status"], "problem/since")?;

    cluster.patch(name, &json!({"spec": {"plan": null}}))?;
    cluster.wait_for(name, "Ready")?;
    assert_eq!(read_json(&pot_file(name)?)?["attributes"]["glaze"], "green");
    Ok(())
}

fn check_recurring_change(upgrade: &Upgrade, name: &str) -> Result<()> {
    let status = upgrade.replan(name, "AwaitingApproval")?;
    assert_eq!(status["plan"]["recurring"]["count"], 1);
    assert_same_time(upgrade, name, &status, "approvalSince")
}

/// `path` is a JSON pointer below `status.internal.ongoing`.
fn assert_same_time(upgrade: &Upgrade, name: &str, status: &Value, path: &str) -> Result<()> {
    let pointer = format!("/internal/ongoing/{path}");
    let recorded = upgrade.recorded_status(name)?;
    assert!(recorded.pointer(&pointer).is_some(), "{recorded:#}");
    assert_eq!(status.pointer(&pointer), recorded.pointer(&pointer));
    Ok(())
}
