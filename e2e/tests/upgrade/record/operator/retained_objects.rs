//! Records the deletion of objects that the state marks as retained: in a hold, in a Job's report and in a preview.

use std::path::Path;

use anyhow::Result;
use rustix::process::Signal;
use serde_json::json;

use super::{KINDS, create_workspace, jobs, pull_request::connect};
use crate::{
    cluster::inline,
    objects,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        job,
        pull_request::{
            PULL_REQUEST, RETAINED, WORKSPACE, propose_deletion, start_host_with_retained_object,
        },
    },
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let host = start_host_with_retained_object()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&["jobs.mode=optional".to_owned()])?;
    let operator = cluster.start_operator()?;

    // Only the OpenTofu dialect writes the mark. Periodic plans would replace the recorded results after the restore.
    let mut spec = json!({
        "dialect": "OpenTofu",
        "approval": {"policy": "Auto"},
        "driftDetection": {"mode": "Disabled"},
    });
    connect(&cluster, &host)?;
    cluster.patch(WORKSPACE, &json!({"spec": spec}))?;
    spec["source"] = inline(RETAINED);
    for name in ["held", "job-planned"] {
        create_workspace(&cluster, name, spec.clone())?;
    }
    for name in [WORKSPACE, "held", "job-planned"] {
        cluster.wait_for(name, "Ready")?;
        cluster.patch(name, &json!({"spec": {"dialect": "Terraform"}}))?;
        cluster.wait_for(name, "Ready")?;
    }

    propose_deletion(&host)?;
    cluster.wait_object(
        "PullRequest",
        PULL_REQUEST,
        "the preview is reported",
        |request| request["status"]["workspaces"][0]["plan"]["publishedAt"].is_string(),
    )?;

    let mut deletion = json!({"spec": {"source": inline("locals {}")}});
    cluster.patch("held", &deletion)?;
    cluster.wait_for("held", "AwaitingApproval")?;

    deletion["spec"]["execution"] = json!({"mode": "Job"});
    cluster.patch("job-planned", &deletion)?;
    jobs::wait_until_created(&cluster, &["job-planned"])?;
    let runner = jobs::pause_after_confirmation(&cluster, &operator, &["job-planned"])?;
    drop(operator);
    runner.signal(Signal::CONT);
    job::wait_for_entry(&cluster, "job-planned", "report", "retained_deletions")?;
    jobs::wait_until_complete(&cluster, 1)?;

    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}
