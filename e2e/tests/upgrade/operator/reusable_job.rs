//! The current `ashlar job` takes the runs that an earlier operator has assigned, and the current operator reads the
//! reports of an earlier reusable Job.

use std::path::Path;

use anyhow::{Result, ensure};

use super::jobs::{grant_access, recorded_secret, start_queued};
use crate::{
    restore::restore,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        job::{self, REUSABLE_SECRET_TYPE},
        reusable_job::{ENDED, PLANNED, STOPPED, VALUES},
        text,
    },
    upgrade::Upgrade,
};

fn install(build: &Build) -> Result<Installation<'_>> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[VALUES.to_owned()])?;
    Ok(cluster)
}

pub(crate) fn check_assigned(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = install(build)?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    for secret in upgrade.recorded_list("secrets") {
        if secret["type"] == REUSABLE_SECRET_TYPE {
            grant_access(&upgrade, text(&secret["metadata"]["name"])?)?;
        }
    }

    let _runner = start_queued(&upgrade, [PLANNED, STOPPED])?;
    assert_eq!(cluster.list(&["jobs"])?.len(), 1);
    let _operator = cluster.start_operator()?;
    for name in [PLANNED, STOPPED] {
        check_planned_without_failure(&cluster, name)?;
    }
    Ok(())
}

pub(crate) fn check_ended(build: &Build, fixture: &Path) -> Result<()> {
    let fixture = fixture.join(ENDED);
    let cluster = install(build)?;
    let upgrade = Upgrade::open(&cluster, &fixture, restore(&cluster, &fixture)?)?;
    let _operator = cluster.start_operator()?;

    // No Pod can start yet, so this plan is the recorded one.
    let digest = check_planned_without_failure(&cluster, PLANNED)?;
    ensure!(
        job::has_entry(recorded_secret(&upgrade, PLANNED)?, "report", &digest),
        "the pending plan {digest} is not the one that the Job reported"
    );

    let _runner = cluster.start_job_runner()?;
    check_planned_without_failure(&cluster, STOPPED).map(drop)
}

/// Returns the digest of the pending plan.
fn check_planned_without_failure(cluster: &Installation, name: &str) -> Result<String> {
    let digest = cluster.pending_digest(name)?;
    let runs = cluster.list(&["runs"])?;
    ensure!(
        runs.iter().all(|run| run["status"]["outcome"] != "Failed"),
        "a run has failed: {runs:#?}"
    );
    Ok(digest)
}
