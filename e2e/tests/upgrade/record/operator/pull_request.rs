//! Records an open pull request with its preview, its comment and an approval.
//!
//! A merged one would expire after 90 days, and the test could not move its time, which the MAC covers.

use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::{BOT, GitHost};
use serde_json::{Value, json};

use super::{ADMISSION_POLICIES, KINDS, create_secret};
use crate::{
    cluster::create,
    objects,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        pull_request::{COMMENT_FILE, PULL_REQUEST, WORKSPACE, propose_release, start_host},
        text,
        user::REVIEWER,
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
    cluster.approve(WORKSPACE)?;
    cluster.wait_for(WORKSPACE, "Ready")?;

    let (number, _) = propose_release(&host)?;
    let is_reported = |request: &Value| request["status"]["workspaces"][0]["plan"]["publishedAt"].is_string();
    let request = cluster.wait_object(
        "PullRequest",
        PULL_REQUEST,
        "the preview is reported",
        is_reported,
    )?;
    let digest = text(&request["status"]["workspaces"][0]["plan"]["digest"])?;
    let approve = format!("approve {WORKSPACE} --pull-request {number} --digest {digest} --yes");
    cluster.user(REVIEWER).plugin(&approve)?;
    drop(operator);

    let comment = host
        .comments(number)?
        .pop()
        .context("the pull request has no comment")?;
    write(&output.join(COMMENT_FILE), comment.text)?;
    let objects = [
        objects::list(&cluster, KINDS)?,
        cluster.list(&ADMISSION_POLICIES)?,
    ];
    objects::save(&cluster, &objects.concat(), output)
}

/// Creates the Repository, a Workspace with previews, and their Secrets.
pub(super) fn connect(cluster: &Installation, host: &impl GitHost) -> Result<()> {
    create_secret(cluster, "host-token", &format!("token={}", host.token()))?;
    let username = format!("--from-literal=username={BOT}");
    let password = format!("--from-literal=password={}", host.token());
    cluster.kubectl(&["create", "secret", "generic", "git", &username, &password])?;
    let repository = json!({
        "provider": host.provider().name(),
        "url": host.url(),
        "secretRef": {"name": "host-token"},
        "pullRequests": {"interval": "1s"},
    });
    cluster.create("Repository", &json!({"name": "infra"}), &repository)?;
    let workspace = json!({
        "source": {"git": {"url": host.url(), "secretRef": {"name": "git"}}, "path": "app"},
        "pullRequests": {"repositoryRef": {"name": "infra"}},
    });
    create(cluster, WORKSPACE, "Manual", &workspace)
}
