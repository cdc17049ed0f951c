//! A plan that binds an apply identity is applied, and a disagreement between the identities is remembered.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::tools::KubernetesVersion;
use serde_json::json;

use crate::{
    restore::restore,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        production::{self, CONTRADICTED, PENDING},
        user::REVIEWER,
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(());
    }

    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    production::install_chart(&cluster, &build.chart().join("values-production.yaml"))?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;

    // The operator must derive the conditions from `status.internal`.
    let patch = json!({"status": {"conditions": null, "obstacles": null}}).to_string();
    cluster.kubectl(&[
        "patch",
        "workspace",
        CONTRADICTED,
        "--subresource=status",
        "--type=merge",
        "-p",
        &patch,
    ])?;
    let _operator = cluster.start_operator()?;
    let _runner = cluster.start_job_runner()?;
    cluster.wait(
        CONTRADICTED,
        "the identities still disagree",
        production::is_contradicted,
    )?;

    let reviewer = cluster.user(REVIEWER);
    let review = reviewer.plugin(&format!("plan {PENDING}"))?;
    assert!(
        review.contains("env.ACCESS_KEY = key value of Secret write-key"),
        "{review}"
    );
    reviewer.approve(PENDING, &upgrade.recorded_digest(PENDING)?)?;
    upgrade.check_stored_plan_applied(PENDING)
}
