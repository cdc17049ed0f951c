//! The facts in `status.internal`, in Runs and in a Job's report keep their effect, whatever the stored messages say.

use std::path::Path;

use anyhow::Result;
use ashlar_e2e::reason;
use serde_json::json;

use super::gitops::{LAST_SYNC, SUSPENSION, wait_until_suspended};
use crate::{
    restore::restore,
    support::{
        Build,
        checks::{self, REQUIRED_TEXT},
        installation::{Installation, is_true},
        items,
        user::REVIEWER,
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = checks::install_with(build, &["jobs.mode=optional".to_owned()])?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    check_run(&cluster)?;
    remove_suspension(&upgrade, "suspended")?;

    let _operator = cluster.start_operator()?;
    check_suspension(&upgrade, "suspended")?;
    check_outdated_crd(&upgrade, "outdated")?;
    check_prevented_destroy(&upgrade, "job-prevented")
}

fn check_run(cluster: &Installation) -> Result<()> {
    let log = cluster.user(REVIEWER).plugin_with_notes("logs checked")?;
    assert!(log.contains("Check scanner/scan (Deny): Passed"), "{log}");
    assert!(log.contains(&format!("| {REQUIRED_TEXT}")), "{log}");
    Ok(())
}

/// Leaves the record of the suspension only in `status.internal`.
fn remove_suspension(upgrade: &Upgrade, name: &str) -> Result<()> {
    let mut conditions: Vec<_> = items(&upgrade.recorded_status(name)?["conditions"])
        .cloned()
        .collect();
    for condition in &mut conditions {
        condition["message"] = json!("Reworded.");
    }
    let patch = json!({"status": {"conditions": conditions}}).to_string();
    let arguments = [
        "patch",
        "workspace",
        name,
        "--subresource=status",
        "--type=merge",
        "-p",
        &patch,
    ];
    upgrade.cluster.kubectl(&arguments)?;

    let removal = json!({
        "metadata": {"annotations": {SUSPENSION: null, LAST_SYNC: null}},
        "spec": {"suspend": null},
    });
    upgrade.cluster.sync_patch(name, &removal)
}

fn check_suspension(upgrade: &Upgrade, name: &str) -> Result<()> {
    let recorded = upgrade.recorded("workspaces", name)?;
    let workspace = wait_until_suspended(upgrade, name)?;

    assert_eq!(workspace["spec"]["suspend"], true);
    assert_eq!(
        workspace["metadata"]["annotations"][SUSPENSION],
        recorded["metadata"]["annotations"][SUSPENSION]
    );
    assert_eq!(workspace["status"]["internal"], recorded["status"]["internal"]);
    Ok(())
}

/// The test has installed the current CRD, so the failure ends.
fn check_outdated_crd(upgrade: &Upgrade, name: &str) -> Result<()> {
    assert!(is_true(&upgrade.recorded("workspaces", name)?, "OutdatedCRD"));

    let workspace = upgrade.cluster.wait_for(name, "Ready")?;
    assert_eq!(reason(&workspace, "OutdatedCRD"), None);
    assert_eq!(workspace["status"]["lastHandledProviderUpgrade"], "now");
    Ok(())
}

/// No Pod can run, so the fact can come only from the recorded report.
fn check_prevented_destroy(upgrade: &Upgrade, name: &str) -> Result<()> {
    upgrade
        .cluster
        .wait(name, "the status records the prevented destroy", |workspace| {
            workspace["status"]["internal"]["isDestroyPrevented"] == true
        })?;
    upgrade.check_state_unchanged(name)
}
