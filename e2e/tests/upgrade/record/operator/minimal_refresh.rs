//! Records minimal plans that are pending, reported by a Job or requested from one, and the request for a destroy with newer files.

use std::path::Path;

use anyhow::Result;
use rustix::process::Signal;
use serde_json::json;

use super::{KINDS, create_workspace, jobs, manual, release_again};
use crate::{
    cluster::inline,
    objects,
    support::{Build, installation::Installation, interface::crd, job},
};

const MODULE: &str = r#"
variable "release" { default = "first" }
resource "time_static" "release" { triggers = { release = var.release } }
resource "time_static" "unread" {}
"#;
const PROTECTED: &str = r#"
resource "time_static" "unread" {
  lifecycle { prevent_destroy = true }
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&["jobs.mode=optional".to_owned()])?;
    let operator = cluster.start_operator()?;
    prepare(&cluster)?;

    // The operator confirms the first Job's run, but never sees its result.
    let in_job = json!({"execution": {"mode": "Job"}, "approval": {"policy": "Manual"}});
    release_again(&cluster, "job-planned", in_job.clone())?;
    jobs::wait_until_created(&cluster, &["job-planned"])?;
    let runner = jobs::pause_after_confirmation(&cluster, &operator, &["job-planned"])?;
    release_again(&cluster, "job-to-plan", in_job)?;
    cluster.kubectl(&["delete", "workspace", "job-to-destroy", "--wait=false"])?;
    jobs::wait_until_created(&cluster, &["job-to-plan", "job-to-destroy"])?;
    drop(operator);
    runner.signal(Signal::CONT);
    job::wait_for_entry(&cluster, "job-planned", "report", "minimal_since")?;
    jobs::wait_until_complete(&cluster, 1)?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

fn prepare(cluster: &Installation) -> Result<()> {
    let spec =
        json!({"source": inline(MODULE), "plan": {"minimalRefresh": true}, "deletionPolicy": "Destroy"});
    let names = ["pending", "job-planned", "job-to-plan", "job-to-destroy"];
    for name in names {
        create_workspace(cluster, name, spec.clone())?;
    }
    for name in names {
        cluster.wait_for(name, "Ready")?;
    }
    release_again(cluster, "pending", manual())?;
    cluster.pending_digest("pending")?;
    cluster.annotate("job-to-plan", "ashlar.dev/requestedAt", "earlier")?;
    cluster.wait("job-to-plan", "the request is handled", |workspace| {
        workspace["status"]["lastHandledReconcileAt"] == "earlier"
    })?;
    // The missing Secret prevents a plan, so only the request for the destroy has the new files.
    let spec = json!({
        "source": inline(PROTECTED),
        "variablesFrom": [{"kind": "Secret", "name": "missing"}],
        "execution": {"mode": "Job"},
    });
    cluster.patch("job-to-destroy", &json!({"spec": spec}))
}
