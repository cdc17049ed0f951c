//! Jobs whose result the operator has not seen, and Jobs that have not started.

use anyhow::Result;
use ashlar_e2e::JobRunner;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use super::{create_workspace, encrypted, manual, plans::git_source, release_again, secret_variables};
use crate::support::{KillOnDrop, git::GitServer, installation::Installation, job, poll};

/// The Workspace whose Job plans, and the Workspace whose Job applies.
type Workspaces = [&'static str; 2];

pub(super) const FINISHED: Workspaces = ["job-planned", "job-applied"];
pub(super) const QUEUED: Workspaces = ["job-to-plan", "job-to-apply"];

/// Applies the first release, and plans the second one for the Jobs that apply it.
pub(super) fn prepare(cluster: &Installation, git: &GitServer) -> Result<()> {
    let spec = json!({
        "source": git_source(git, "contained"),
        "variablesFrom": secret_variables(),
        "env": [{"name": "REGION", "value": "north"}],
        "state": encrypted(),
        // The restore changes `status.nextRunAt`, which would outdate the request for a plan.
        "driftDetection": {"mode": "Disabled"},
    });
    for name in [FINISHED, QUEUED].concat() {
        create_workspace(cluster, name, spec.clone())?;
    }
    for [plans, applies] in [FINISHED, QUEUED] {
        release_again(cluster, applies, manual())?;
        cluster.wait_for(applies, "AwaitingApproval")?;
        cluster.wait_for(plans, "Ready")?;
    }
    Ok(())
}

/// Makes the operator create the Jobs.
pub(super) fn request(cluster: &Installation, workspaces @ [plans, applies]: Workspaces) -> Result<()> {
    let mut spec = json!({"execution": {"mode": "Job"}, "approval": {"policy": "Manual"}});
    release_again(cluster, plans, spec.clone())?;
    spec["approval"]["approvedPlan"] = json!(cluster.pending_digest(applies)?);
    cluster.patch(applies, &json!({"spec": spec}))?;
    wait_until_created(cluster, &workspaces)
}

pub(super) fn wait_until_created(cluster: &Installation, workspaces: &[&str]) -> Result<()> {
    poll("the Jobs exist", || {
        let jobs = cluster.kubectl(&["get", "jobs", "--output=name"])?;
        Ok(workspaces.iter().all(|name| jobs.contains(name)).then_some(()))
    })
}

/// Starts the Jobs, and lets the operator confirm their runs. They continue when the runner receives `SIGCONT`.
pub(super) fn pause_after_confirmation(
    cluster: &Installation,
    operator: &KillOnDrop,
    workspaces: &[&str],
) -> Result<JobRunner> {
    let signal = |signal| kill_process(Pid::from_child(&operator.0), signal);
    let wait_for_entry = |key, text| {
        workspaces
            .iter()
            .try_for_each(|name| job::wait_for_entry(cluster, name, key, text).map(drop))
    };
    signal(Signal::STOP)?;
    let runner = cluster.start_job_runner()?;
    wait_for_entry("report", "AwaitingConfirmation")?;
    runner.signal(Signal::STOP);
    block_new_pods(cluster)?;
    signal(Signal::CONT)?;
    wait_for_entry("confirmed", "")?;
    Ok(runner)
}

/// Prevents later Jobs from starting.
fn block_new_pods(cluster: &Installation) -> Result<()> {
    cluster.kubectl(&["create", "quota", "pods", "--hard=pods=0"])?;
    poll("the quota is in effect", || {
        Ok(cluster.get("quota", "pods")?["status"]["used"]
            .as_object()
            .map(drop))
    })
}

pub(super) fn wait_until_finished(cluster: &Installation) -> Result<()> {
    for (name, outcome) in FINISHED.into_iter().zip(["Planned", "Applied"]) {
        job::wait_for_entry(cluster, name, "report", outcome)?;
    }
    wait_until_complete(cluster, FINISHED.len())
}

pub(super) fn wait_until_complete(cluster: &Installation, count: usize) -> Result<()> {
    poll("the Jobs are complete", || {
        let jobs = cluster.list(&["jobs"])?;
        let complete = jobs
            .iter()
            .filter(|job| job["status"]["completionTime"].is_string());
        Ok((complete.count() == count).then_some(()))
    })
}
