//! The operator consumes the reports of earlier Jobs, and the current `ashlar job` executes earlier requests.

use anyhow::{Context, Result, ensure};
use ashlar_e2e::JobRunner;
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};

use crate::{
    compare::assert_second_release,
    support::{decode, installation::NAMESPACE, job, poll, text},
    upgrade::Upgrade,
};

pub(super) const QUEUED: [&str; 2] = ["job-to-plan", "job-to-apply"];

/// Starts the Jobs that had no Pod. No operator is running yet, so their reports answer the recorded requests.
pub(super) fn start_queued<const N: usize>(upgrade: &Upgrade, workspaces: [&str; N]) -> Result<JobRunner> {
    for name in workspaces {
        grant_access(
            upgrade,
            text(&recorded_secret(upgrade, name)?["metadata"]["name"])?,
        )?;
    }
    let runner = upgrade.cluster.start_job_runner()?;
    for name in workspaces {
        job::wait_for_entry(upgrade.cluster, name, "report", "AwaitingConfirmation")?;
    }
    Ok(runner)
}

/// Confirms a Job's run and returns its final report. The operator would discard the run, because the restore has changed
/// `status.nextRunAt`.
pub(super) fn finish_queued(upgrade: &Upgrade, name: &str) -> Result<String> {
    let cluster = upgrade.cluster;
    let secret = text(&recorded_secret(upgrade, name)?["metadata"]["name"])?;
    cluster.patch_object("secret", secret, &json!({"stringData": {"confirmed": "true"}}))?;
    let report = decode(&job::wait_for_entry(cluster, name, "report", "Finished")?["data"]["report"])?;
    Ok(String::from_utf8_lossy(&report).into_owned())
}

pub(super) fn check_finished(upgrade: &Upgrade) -> Result<()> {
    let name = "job-applied";
    check_applied_by_recorded_job(upgrade, name)?;
    upgrade.check_state_unchanged(name)?;
    assert_eq!(upgrade.states(name)?.1["outputs"]["release"], "second");

    let name = "job-planned";
    let digest = upgrade.cluster.pending_digest(name)?;
    ensure!(
        job::has_entry(recorded_secret(upgrade, name)?, "report", &digest),
        "the pending plan {digest} is not the one that the Job reported"
    );
    apply_pending_plan(upgrade, name)?;
    upgrade.check_stored_plan_kept(&digest)
}

pub(super) fn check_queued(upgrade: &Upgrade) -> Result<()> {
    let name = "job-to-apply";
    check_applied_by_recorded_job(upgrade, name)?;
    let (recorded, current) = upgrade.states(name)?;
    assert_second_release(recorded, &current);
    // The operator may discard this request as outdated and plan again, which a user does not notice.
    apply_pending_plan(upgrade, "job-to-plan")
}

pub(super) fn recorded_secret<'a>(upgrade: &'a Upgrade, name: &str) -> Result<&'a Value> {
    upgrade
        .recorded_list("secrets")
        .find(|secret| job::is_secret_of(secret, name))
        .with_context(|| format!("the fixture has no Job for Workspace {name}"))
}

/// Gives a Job the address of this control plane, and a token that is bound to its Secret.
pub(super) fn grant_access(upgrade: &Upgrade, secret: &str) -> Result<()> {
    let cluster = upgrade.cluster;
    let token = cluster.kubectl(&[
        "create",
        "token",
        "ashlar-job",
        "--bound-object-kind=Secret",
        "--bound-object-name",
        secret,
    ])?;
    let mut config: Value = serde_json::from_str(&cluster.kubectl(&[
        "config",
        "view",
        "--minify",
        "--flatten",
        "--output=json",
    ])?)?;
    config["users"][0]["user"] = json!({"token": token.trim()});
    config["contexts"][0]["context"]["namespace"] = json!(NAMESPACE);
    let data = json!({"kubeconfig": BASE64_STANDARD.encode(config.to_string())});
    cluster.patch_object("secret", secret, &json!({"data": data}))
}

/// A Run has the name of its Job, so the apply was not repeated by another one.
pub(super) fn check_applied_by_recorded_job(upgrade: &Upgrade, name: &str) -> Result<()> {
    upgrade.check_stored_plan_applied(name)?;
    let run = upgrade.apply_run(&upgrade.recorded_digest(name)?)?;
    let job = text(&run["metadata"]["name"])?;
    upgrade.recorded("jobs", job)?;
    ensure!(run["status"]["log"].is_array(), "Run {job} lacks the Job's log");
    poll(&format!("the Secret of Job {job} is deleted"), || {
        Ok(job::secret(upgrade.cluster, name)?.is_none().then_some(()))
    })
}

fn apply_pending_plan(upgrade: &Upgrade, name: &str) -> Result<()> {
    upgrade.cluster.approve(name)?;
    upgrade.cluster.wait_for(name, "Ready")?;
    let (recorded, current) = upgrade.states(name)?;
    assert_second_release(recorded, &current);
    Ok(())
}
