//! A submitted manifest still counts for its pull request, and a waiting upload is planned.

use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::{GitHost, StatusState};

use crate::{
    restore::restore,
    support::{
        Build,
        installation::{Installation, NAMESPACE},
        interface::crd,
        poll,
        pull_request::{PULL_REQUEST, WORKSPACE, preview, propose_release, start_host},
        text,
    },
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let host = start_host()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    cluster.install_chart_over_fixture()?;
    let (_, head) = propose_release(&host)?;
    let name_of_request = |part: &str| {
        let request = objects.iter().find(|object| object["spec"][part].is_object());
        text(&request.context("the fixture lacks a request")?["metadata"]["name"])
    };

    let _operator = cluster.start_operator()?;

    cluster.wait_object(
        "PlanRequest",
        name_of_request("upload")?,
        "the upload is planned",
        |request| request["status"]["preview"]["plan"]["summary"] == "+0 ~0 -1",
    )?;
    let reported = name_of_request("report")?;
    cluster.wait_object(
        "PullRequest",
        PULL_REQUEST,
        "the manifest is previewed",
        |request| {
            let entry = preview(request, WORKSPACE);
            entry["submission"]["planRequest"] == reported && entry["plan"]["summary"] == "+1 ~1 -0"
        },
    )?;
    poll("the commit status is successful", || {
        let status = host.status(&head, &format!("ashlar/{NAMESPACE}"))?;
        Ok(status.filter(|status| status.state == StatusState::Success))
    })
    .map(drop)
}
