//! A pending plan keeps its digest and its bound destinations. One of an earlier release is bound when it is planned again.

use std::path::Path;

use anyhow::Result;
use serde_json::json;

use super::jobs;
use crate::{
    restore::restore,
    support::{
        Build,
        infrastructure::{FILES, Infrastructure},
        installation::{Installation, plan_digest},
        interface::crd,
        user::REVIEWER,
        write,
    },
    upgrade::Upgrade,
};

const CHANGED: &str = "differ from those of an earlier plan";

/// Checks plans with version 2 of the digest.
pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    open(build, fixture, |upgrade| {
        let cluster = upgrade.cluster;
        for file in ["rotated/password", "moved/host", "job-to-plan/host"] {
            write(&Path::new(FILES).join(file), "second.invalid")?;
        }
        let _runner = jobs::start_queued(upgrade, ["job-to-plan"])?;
        let report = jobs::finish_queued(upgrade, "job-to-plan")?;
        assert!(report.contains(CHANGED), "{report}");

        for name in ["rotated", "moved"] {
            cluster.approve_digest(name, &upgrade.recorded_digest(name)?)?;
        }
        let _operator = cluster.start_operator()?;
        upgrade.check_stored_plan_applied("rotated")?;
        wait_replaced(upgrade, "moved")?;
        check_secret(upgrade)?;

        let variables = json!([{"name": "queues", "value": {"orders": {"ttl": null}}}]);
        cluster.patch("rotated", &json!({"spec": {"variables": variables}}))?;
        cluster.pending_digest("rotated")?;
        let review = cluster.user(REVIEWER).plugin("plan rotated")?;
        assert!(review.contains("~ var.queues"), "{review}");
        Ok(())
    })
}

/// Checks plans with version 1 of the digest.
pub(crate) fn check_released(build: &Build, fixture: &Path) -> Result<()> {
    open(build, fixture, |upgrade| {
        upgrade
            .cluster
            .approve_digest("rotated", &upgrade.recorded_digest("rotated")?)?;
        let _operator = upgrade.cluster.start_operator()?;
        upgrade.check_stored_plan_applied("rotated")?;
        check_secret(upgrade)
    })
}

fn open(build: &Build, fixture: &Path, check: impl FnOnce(&Upgrade) -> Result<()>) -> Result<()> {
    let infrastructure = Infrastructure::new(build)?;
    infrastructure.restore(fixture)?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    cluster.install_chart(&Infrastructure::chart_values())?;
    check(&Upgrade::open(&cluster, fixture, objects)?)
}

/// A new plan has the recorded digest until the host in the Secret changes, and never gets it back.
fn check_secret(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("secret", upgrade.cluster);
    let recorded = upgrade.recorded_digest(name)?;
    assert_eq!(
        upgrade.replan(name, "AwaitingApproval")?["plan"]["digest"],
        recorded
    );

    cluster.patch_object(
        "secret",
        "database",
        &json!({"stringData": {"host": "second.invalid"}}),
    )?;
    let replaced = wait_replaced(upgrade, name)?;
    cluster.approve_digest(name, &recorded)?;
    cluster.annotate(name, "ashlar.dev/requestedAt", "again")?;
    let workspace = cluster.wait(name, "the request is handled", |workspace| {
        workspace["status"]["lastHandledReconcileAt"] == "again" && workspace["status"]["run"].is_null()
    })?;
    assert_eq!(plan_digest(&workspace)?, replaced);
    upgrade.check_state_unchanged(name)
}

/// Returns the digest of the plan that reports the new host.
fn wait_replaced(upgrade: &Upgrade, name: &str) -> Result<String> {
    let workspace = upgrade
        .cluster
        .wait(name, "a new plan reports the host", |workspace| {
            workspace["status"]["plan"]["warnings"]
                .to_string()
                .contains(CHANGED)
        })?;
    let digest = plan_digest(&workspace)?;
    assert_ne!(digest, upgrade.recorded_digest(name)?);
    upgrade.check_state_unchanged(name)?;
    Ok(digest)
}
