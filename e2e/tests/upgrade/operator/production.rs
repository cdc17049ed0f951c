//! With the recorded production values, authors and approvals still count, and a Job's apply outlasts the upgrade.

use std::path::Path;

use anyhow::{Result, bail, ensure};
use ashlar_testkit::tools::KubernetesVersion;
use jiff::Timestamp;
use serde_json::json;

use super::jobs::{check_applied_by_recorded_job, recorded_secret};
use crate::{
    restore::{restore, restore_over},
    support::{
        Build,
        installation::Installation,
        interface::crd,
        job,
        production::{self, APPROVED, FINISHED, PENDING, RUNNING, SLOW_RESOURCE, VALUES_FILE},
        read_json, text,
        user::{AUTHOR, REVIEWER},
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, set: &Path) -> Result<()> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(());
    }

    let fixture = set.join("production");
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, &fixture)?;
    production::install_chart(&cluster, &set.join("interface").join(VALUES_FILE))?;
    // This policy is newer than the recorded approvals.
    cluster.get("validatingadmissionpolicybinding", "ashlar-job-tokens")?;
    let upgrade = Upgrade::open(&cluster, &fixture, objects)?;
    renew_lock(&upgrade)?;
    let _operator = cluster.start_operator()?;

    check_still_running(&upgrade)?;
    check_result_recorded(&upgrade, &fixture.join(FINISHED))?;

    // The runner would start the recorded Pod again.
    cluster.kubectl(&["delete", "pods", "--field-selector=status.phase=Succeeded"])?;
    let _runner = cluster.start_job_runner()?;
    upgrade.check_stored_plan_applied(APPROVED)?;
    check_second_person(&upgrade)
}

/// The Job holds the state's lock.
fn renew_lock(upgrade: &Upgrade) -> Result<()> {
    let lease = format!("lock-tfstate-default-{RUNNING}");
    let patch = json!({"spec": {"renewTime": format!("{:.6}", Timestamp::now())}});
    upgrade.cluster.patch_object("lease", &lease, &patch)
}

/// The operator restores the progress from the Job's report, and neither cancels nor replaces the Job.
fn check_still_running(upgrade: &Upgrade) -> Result<()> {
    let cluster = upgrade.cluster;
    let patch = json!({"status": {"run": null}}).to_string();
    cluster.kubectl(&[
        "patch",
        "workspace",
        RUNNING,
        "--subresource=status",
        "--type=merge",
        "-p",
        &patch,
    ])?;
    cluster.wait(RUNNING, "the status shows the Job's progress", |workspace| {
        workspace["status"]["run"].to_string().contains(SLOW_RESOURCE)
    })?;

    let recorded = recorded_secret(upgrade, RUNNING)?;
    let current = job::secret(cluster, RUNNING)?.unwrap_or_default();
    assert_eq!(current["metadata"]["uid"], recorded["metadata"]["uid"]);
    assert_eq!(current["data"], recorded["data"]);
    Ok(())
}

/// Repeats the writes with which the recorded Job finished.
fn check_result_recorded(upgrade: &Upgrade, finished: &Path) -> Result<()> {
    restore_over(upgrade.cluster, finished, upgrade.objects())?;
    check_applied_by_recorded_job(upgrade, RUNNING)?;

    let workspace = upgrade.cluster.get("workspace", RUNNING)?;
    let secret = text(&workspace["status"]["state"]["secret"])?;
    let states = read_json(&finished.join("states.json"))?;
    assert_eq!(upgrade.cluster.state(secret)?, states[secret]);
    Ok(())
}

fn check_second_person(upgrade: &Upgrade) -> Result<()> {
    let cluster = upgrade.cluster;
    let digest = upgrade.recorded_digest(PENDING)?;
    assert_eq!(cluster.pending_digest(PENDING)?, digest);

    let Err(error) = cluster.user(AUTHOR).approve(PENDING, &digest) else {
        bail!("the recorded author could approve the plan");
    };
    ensure!(format!("{error:#}").contains("you are an author"), "{error:#}");

    cluster.user(REVIEWER).approve(PENDING, &digest)?;
    upgrade.check_stored_plan_applied(PENDING)
}
