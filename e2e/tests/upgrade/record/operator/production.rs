//! Workspaces under the production values: plans with recorded authors, and a Job in the middle of an apply.

use std::path::Path;

use anyhow::Result;
use rustix::process::Signal;
use serde_json::{Value, json};

use super::{ADMISSION_POLICIES, KINDS, create_secret, encrypted};
use crate::{
    objects,
    support::{
        Build,
        installation::{Installation, NAMESPACE},
        interface::crd,
        job, poll,
        production::{self, APPROVED, FINISHED, PENDING, RUNNING, SLOW_RESOURCE},
        text,
        user::{AUTHOR, REVIEWER},
    },
};

pub(super) const QUICK_MODULE: &str = r#"resource "terraform_data" "a" {}"#;
/// The recorder must pause the Job before this resource is created.
const SLOW_MODULE: &str = r#"
resource "terraform_data" "first" {}
resource "time_sleep" "slow" {
  create_duration = "30s"
  triggers        = { first = terraform_data.first.id }
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    production::install_chart(&cluster, &build.chart().join("values-production.yaml"))?;
    onboard(&cluster, "")?;
    let operator = cluster.start_operator()?;
    let runner = cluster.start_job_runner()?;

    for (name, module) in [
        (APPROVED, QUICK_MODULE),
        (PENDING, QUICK_MODULE),
        (RUNNING, SLOW_MODULE),
    ] {
        create_as_author(&cluster, name, module, &json!({}))?;
    }
    let digest = cluster.pending_digest(APPROVED)?;
    cluster.pending_digest(PENDING)?;

    let reviewer = cluster.user(REVIEWER);
    reviewer.approve(RUNNING, &cluster.pending_digest(RUNNING)?)?;
    cluster.wait(RUNNING, "the status shows the Job's progress", |workspace| {
        workspace["status"]["run"].to_string().contains(SLOW_RESOURCE)
    })?;
    drop(operator);
    runner.signal(Signal::STOP);

    reviewer.approve(APPROVED, &digest)?;
    let running = list(&cluster)?;
    objects::save(&cluster, &running, output)?;

    runner.signal(Signal::CONT);
    wait_until_finished(&cluster)?;
    let mut finished = list(&cluster)?;
    finished.retain(|object| !running.contains(object));
    objects::save(&cluster, &finished, &output.join(FINISHED))
}

/// Creates the ServiceAccount and the encryption key, as the production guide does.
pub(super) fn onboard(cluster: &Installation, options: &str) -> Result<()> {
    let command = format!("onboard {NAMESPACE} --secret state-keys {options}");
    cluster.submit(&["apply"], &cluster.user(REVIEWER).plugin(&command)?)?;
    create_secret(cluster, "state-keys", &format!("first={}", "test-only".repeat(4)))
}

/// Waits until the admission policy that records authors is in effect, and creates the Workspace.
pub(super) fn create_as_author(cluster: &Installation, name: &str, module: &str, more: &Value) -> Result<()> {
    let mut spec = json!({
        "serviceAccountName": "terraform",
        "source": {"inline": {"files": {"main.tf": module}}},
        "state": encrypted(),
        "approval": {"policy": "Auto"},
    });
    for (field, value) in more.as_object().into_iter().flatten() {
        spec[field] = value.clone();
    }
    let author = cluster.user(AUTHOR);

    poll("authors are recorded", || {
        let created = author.dry_run("Workspace", name, &spec).ok();
        Ok(created.filter(|workspace| workspace["metadata"]["annotations"]["ashlar.dev/author"] == AUTHOR))
    })?;
    author.create("Workspace", name, &spec)
}

fn wait_until_finished(cluster: &Installation) -> Result<()> {
    let secret = job::wait_for_entry(cluster, RUNNING, "report", "Applied")?;
    let name = text(&secret["metadata"]["name"])?;

    poll(&format!("the Job with the Secret {name} is complete"), || {
        let jobs = cluster.list(&["jobs"])?;
        let is_complete = |job: &Value| job["status"]["completionTime"].is_string();
        Ok(jobs.iter().all(is_complete).then_some(()))
    })
}

/// The PlanPolicy of `approvals.twoPerson` belongs to the chart, but the recorded plans name its UID.
pub(super) fn list(cluster: &Installation) -> Result<Vec<Value>> {
    let lists = [
        objects::list_with_owners(cluster, &format!("{KINDS},pods"))?,
        cluster.list(&ADMISSION_POLICIES)?,
        cluster.list(&["planpolicies", "--show-managed-fields"])?,
    ];
    Ok(lists.concat())
}
