//! Records a pull request with a submitted manifest, and a request with local files that is not planned yet.

use std::path::Path;

use anyhow::Result;
use serde_json::json;

use super::{KINDS, pull_request::connect};
use crate::{
    objects,
    support::{
        Build,
        installation::{Installation, manifest},
        interface::crd,
        poll,
        pull_request::{PULL_REQUEST, WORKSPACE, propose_release, start_host},
        user::AUTHOR,
        write,
    },
};

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let host = start_host()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let operator = cluster.start_operator()?;
    connect(&cluster, &host)?;
    let patch = json!({"spec": {"pullRequests": {"manifestPaths": ["app"]}}}).to_string();
    cluster.kubectl(&[
        "patch",
        "repositories.ashlar.dev",
        "infra",
        "--type=merge",
        "-p",
        &patch,
    ])?;
    cluster.approve(WORKSPACE)?;
    let mut spec = cluster.wait_for(WORKSPACE, "Ready")?["spec"].take();

    let directory = tempfile::tempdir()?;
    let path = |name: &str| directory.path().join(name);
    write(
        &path("base.json"),
        manifest("Workspace", &json!({"name": WORKSPACE}), &spec),
    )?;
    spec["source"]["extraFiles"] = json!({"extra.tf": r#"resource "terraform_data" "extra" {}"#});
    write(
        &path("head.json"),
        manifest("Workspace", &json!({"name": WORKSPACE}), &spec),
    )?;

    let (number, head) = propose_release(&host)?;
    let files = format!(
        "-f {} --base {}",
        path("head.json").display(),
        path("base.json").display()
    );
    cluster
        .user(AUTHOR)
        .plugin(&format!("plan {files} --pull-request {number} --commit {head}"))?;
    cluster.wait_object(
        "PullRequest",
        PULL_REQUEST,
        "the status is successful",
        |request| request["status"]["result"] == "Succeeded",
    )?;
    drop(operator);

    write(&path("module/main.tf"), r#"resource "terraform_data" "base" {}"#)?;
    let line = format!("plan {WORKSPACE} --source-dir {}", path("module").display());
    let mut command = cluster.user(AUTHOR).plugin_command(&line).spawn()?;
    let requests = poll("the local files are submitted", || {
        Ok(Some(objects::list(&cluster, "planrequests")?).filter(|requests| requests.len() == 2))
    });
    command.kill()?;
    command.wait()?;

    let policy = [
        "validatingadmissionpolicy/ashlar-identity-plan-requests",
        "validatingadmissionpolicybinding/ashlar-identity-plan-requests",
    ];
    let objects = [objects::list(&cluster, KINDS)?, requests?, cluster.list(&policy)?];
    objects::save(&cluster, &objects.concat(), output)
}
