//! Minimal plans keep their notice and their digest, and Jobs follow the optional fields of earlier requests.

use std::path::Path;

use anyhow::{Result, ensure};

use super::{fleet::record_of, jobs};
use crate::{
    restore::restore,
    support::{Build, installation::Installation, interface::crd, job, text, user::REVIEWER},
    upgrade::Upgrade,
};

/// Each Workspace with a queued Job, and a text in that Job's final report.
const QUEUED: [(&str, &str); 2] = [
    ("job-to-plan", "minimal_since"),
    ("job-to-destroy", "prevent_destroy"),
];

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&["jobs.mode=optional".to_owned()])?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    check_review(&upgrade)?;
    let _runner = jobs::start_queued(&upgrade, QUEUED.map(|(name, _)| name))?;
    check_requests(&upgrade)?;

    let _operator = cluster.start_operator()?;
    check_report(&upgrade)?;
    check_pending_plan(&upgrade)
}

fn check_review(upgrade: &Upgrade) -> Result<()> {
    let status = upgrade.recorded_status("pending")?;
    let notice = format!(
        "The last full check was at {}.",
        text(&status["lastFullRefreshAt"])?
    );
    let review = upgrade.cluster.user(REVIEWER).plugin("plan pending")?;
    assert!(review.contains(&notice), "{review}");
    Ok(())
}

fn check_requests(upgrade: &Upgrade) -> Result<()> {
    for (name, expected) in QUEUED {
        let report = jobs::finish_queued(upgrade, name)?;
        assert!(report.contains(expected), "{name}: {report}");
    }
    Ok(())
}

fn check_report(upgrade: &Upgrade) -> Result<()> {
    let name = "job-planned";
    let plan = upgrade.cluster.wait_for(name, "AwaitingApproval")?["status"]["plan"].take();
    // A check is due, so a new plan would not be minimal.
    assert_eq!(plan["minimalRefresh"], true, "{plan:#}");
    ensure!(
        job::has_entry(
            jobs::recorded_secret(upgrade, name)?,
            "report",
            text(&plan["digest"])?
        ),
        "the pending plan is not the one that the Job reported"
    );
    Ok(())
}

/// The apply copies the hashes from the stored plan, and the next plan computes them again.
fn check_pending_plan(upgrade: &Upgrade) -> Result<()> {
    let (name, secret, cluster) = ("pending", "tfstate-default-pending", upgrade.cluster);
    let recorded = upgrade.recorded_status(name)?;
    cluster.wait(name, "the check has ended", |workspace| {
        workspace["status"]["lastFullRefreshAt"] != recorded["lastFullRefreshAt"]
    })?;
    cluster.approve_digest(name, &upgrade.recorded_digest(name)?)?;
    upgrade.check_stored_plan_applied(name)?;
    let hashes =
        || anyhow::Ok(record_of(&cluster.get("secret", secret)?)?["baseline"]["provider_arguments"].take());
    let applied = hashes()?;
    assert!(
        applied.is_object(),
        "the apply has dropped the hashes of provider arguments"
    );
    upgrade.replan(name, "Ready")?;
    assert_eq!(hashes()?, applied);
    Ok(())
}
