//! Records the authors of plans, the previews of dependents, and messages that wait for a summary.

use std::path::Path;

use anyhow::{Result, ensure};
use ashlar_testkit::{
    git_hosts::{GitHost, StandIn},
    receiver::Receiver,
};
use rustix::process::Signal;
use serde_json::{Value, json};

use super::{
    ADMISSION_POLICIES, KINDS, create_secret, jobs, manual, plans::reject, pull_request::connect,
    second_release,
};
use crate::{
    cluster::{create, inline},
    objects,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        items,
        pull_request::{PULL_REQUEST, WORKSPACE, preview, propose_outputs, start_host_with_dependent},
        text,
        user::{AUTHOR, REVIEWER},
    },
};

/// The plugin groups the changes only if there are more than ten.
const MODULE: &str = r#"
variable "release" { default = "first" }
resource "terraform_data" "replaced" {
  count            = 11
  triggers_replace = var.release
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let (host, receiver) = (start_host_with_dependent()?, Receiver::start()?);
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&["jobs.mode=optional".to_owned()])?;
    let operator = cluster.start_operator()?;
    let spec = json!({"source": inline(MODULE), "history": {"plans": 1}});
    for name in ["edited", "job-planned", "job-to-plan"] {
        create(&cluster, name, "Auto", &spec)?;
    }
    edit(&cluster, "edited", manual())?;
    cluster.wait_for("edited", "AwaitingApproval")?;
    reject(&cluster, "rejected")?;

    // The Notifier holds its summary until this Job has ended.
    request_job(&cluster, "job-planned")?;
    create_secret(&cluster, "hook", &format!("url={}", receiver.url("/hook")))?;
    let spec = json!({"type": "Slack", "secretRef": {"name": "hook"}, "events": ["Applied", "Denied"]});
    cluster.create("Notifier", &json!({"name": "chat"}), &spec)?;
    apply_dependents(&cluster, &host)?;
    approve_previews(&cluster, &host)?;

    let runner = jobs::pause_after_confirmation(&cluster, &operator, &["job-planned"])?;
    request_job(&cluster, "job-to-plan")?;
    drop(operator);
    runner.signal(Signal::CONT);
    jobs::wait_until_complete(&cluster, 1)?;
    let status = cluster.get("notifier", "chat")?["status"].take();
    ensure!(
        items(&status["outbox"]).count() == 2,
        "the Notifier does not hold the applies of both dependents: {status:#}"
    );
    let objects = [
        objects::list(&cluster, KINDS)?,
        cluster.list(&ADMISSION_POLICIES)?,
    ];
    objects::save(&cluster, &objects.concat(), output)
}

/// Waits for the first apply. The author then changes the variable `release` together with other fields of the spec.
fn edit(cluster: &Installation, name: &str, mut spec: Value) -> Result<()> {
    cluster.wait_for(name, "Ready")?;
    spec["variables"] = second_release();
    cluster.user(AUTHOR).edit(name, &spec)
}

fn request_job(cluster: &Installation, name: &str) -> Result<()> {
    let spec = json!({"execution": {"mode": "Job"}, "approval": {"policy": "Manual"}});
    edit(cluster, name, spec)?;
    jobs::wait_until_created(cluster, &[name])
}

fn apply_dependents(cluster: &Installation, host: &StandIn) -> Result<()> {
    connect(cluster, host)?;
    for (name, output) in [("known", "label"), ("unknown", "release")] {
        let spec = json!({
            "source": {"git": {"url": host.url(), "secretRef": {"name": "git"}}, "path": "dependent"},
            "variables": [{"name": "upstream", "valueFrom": {"outputRef": {"name": WORKSPACE, "output": output}}}],
            "pullRequests": {"repositoryRef": {"name": "infra"}, "upstreamOutputs": "Planned"},
        });
        create(cluster, name, "Manual", &spec)?;
    }
    for name in [WORKSPACE, "known", "unknown"] {
        cluster.approve(name)?;
        cluster.wait_for(name, "Ready")?;
    }
    Ok(())
}

fn approve_previews(cluster: &Installation, host: &StandIn) -> Result<()> {
    let (number, _) = propose_outputs(host)?;
    let request = cluster.wait_object(
        "PullRequest",
        PULL_REQUEST,
        "the previews have ended",
        |request| request["status"]["result"] == "Succeeded",
    )?;
    for name in [WORKSPACE, "known"] {
        let digest = text(&preview(&request, name)["plan"]["digest"])?;
        let approve = format!("approve {name} --pull-request {number} --digest {digest} --yes");
        cluster.user(REVIEWER).plugin(&approve)?;
    }
    Ok(())
}
