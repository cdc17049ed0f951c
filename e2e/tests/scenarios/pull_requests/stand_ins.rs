//! Scenarios on the stand-ins for GitHub and GitLab, and the steps that they share with `isolation`.

mod comparisons;
mod console;
mod dependents;
mod dismissal;
mod forecasts;
mod forged_status;
mod manual;
mod outages;
mod pipelines;
mod polling;
mod reviews;
mod shared_fetches;
mod unknown_outputs;
mod webhooks;

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Namespace, message};
use ashlar_testkit::git_hosts::{
    BOT, DEFAULT_BRANCH, Description, GitHost, MergeMethod, NewPullRequest, StandIn,
};
use serde_json::{Value, json};

use super::fixture::{Fixture, REPOSITORY};
use crate::team::{APP, User};

/// Starts an operator and a stand-in for GitHub that validates its requests. `values` are for the chart.
pub(super) fn start_github(prefix: &str, values: &[&str]) -> Result<Fixture<StandIn>> {
    let (bench, host) = (Bench::open()?, StandIn::github()?);
    host.validate_requests(Description::github(&ashlar_e2e::tool("ASHLAR_GITHUB_OPENAPI")?)?);
    Fixture::start(&bench, prefix, host, values)
}

/// Like [`start_github`], for GitLab.
pub(super) fn start_gitlab(prefix: &str, values: &[&str]) -> Result<Fixture<StandIn>> {
    let host = StandIn::gitlab()?;
    host.validate_requests(Description::gitlab());
    Fixture::start(&Bench::open()?, prefix, host, values)
}

/// Fails if a request differed from the description of the host's API.
pub(super) fn check_requests(host: &StandIn) -> Result<()> {
    let violations = host.violations();
    ensure!(violations.is_empty(), "invalid requests: {violations:#?}");
    Ok(())
}

/// Writes files on a branch, and returns the commit. A new branch starts at the default branch.
pub(super) fn commit(host: &impl GitHost, branch: &str, files: &[(&str, &str)]) -> Result<String> {
    let files = Vec::from_iter(files.iter().map(|(path, text)| (*path, Some(*text))));
    host.commit(branch, DEFAULT_BRANCH, &files)
}

/// Commits a file with one resource to the directory `app`.
pub(super) fn add_resource(host: &impl GitHost, branch: &str, name: &str) -> Result<String> {
    let resource = format!("resource \"terraform_data\" \"{name}\" {{}}\n");
    commit(host, branch, &[(&format!("{APP}/{name}.tf"), &resource)])
}

/// Opens a pull request that adds a resource, and returns its number and its head commit.
pub(super) fn propose_resource(host: &impl GitHost, name: &str) -> Result<(u64, String)> {
    let head = add_resource(host, name, name)?;
    Ok((host.open_pull_request(&NewPullRequest::new(name))?, head))
}

pub(super) fn merge(host: &impl GitHost, number: u64) -> Result<()> {
    ensure!(
        host.merge(number, MergeMethod::Squash)?,
        "the host refused to merge pull request {number}"
    );
    Ok(())
}

/// Creates a Secret with the host's token as credentials for Git.
pub(super) fn create_git_secret(namespace: &Namespace, name: &str, host: &impl GitHost) -> Result<()> {
    let data = json!({"username": BOT, "password": host.token()});
    let secret =
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data});
    let path = format!("/api/v1/namespaces/{}/secrets", namespace.name);
    namespace.api().post(&path, &secret)
}

/// Changes the spec of the Repository, and waits until the operator uses it.
pub(super) fn patch_repository(fixture: &Fixture<impl GitHost>, spec: Value) -> Result<()> {
    let path = fixture.path(&format!("repositories/{REPOSITORY}"));
    fixture.namespace.api().patch(&path, &json!({"spec": spec}))?;
    fixture.wait_repository("the Repository's new spec is in use", |repository| {
        repository["status"]["observedGeneration"] == repository["metadata"]["generation"]
    })?;
    Ok(())
}

/// Waits for the preview of `head` for the Workspace `app`, and returns its digest.
pub(super) fn wait_preview(fixture: &Fixture<impl GitHost>, number: u64, head: &str) -> Result<String> {
    let entry = fixture.wait_phase(number, head, APP, "Planned")?;
    Ok(text(&entry["plan"]["digest"]).to_owned())
}

/// Approves the preview of `head` for the Workspace `app`, and returns its digest.
pub(super) fn approve_preview(
    fixture: &Fixture<impl GitHost>,
    approver: &User<'_>,
    number: u64,
    head: &str,
) -> Result<String> {
    let digest = wait_preview(fixture, number, head)?;
    approver.plugin(&format!(
        "approve {APP} --pull-request {number} --digest {digest} --yes"
    ))?;
    Ok(digest)
}

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Creates the Workspace `app` with one resource, and applies it. `overrides` is merged into its spec.
fn create_app(fixture: &Fixture<StandIn>, overrides: Value) -> Result<()> {
    add_resource(&fixture.host, DEFAULT_BRANCH, "initial")?;
    fixture.create_workspace(APP, APP, overrides)?;
    fixture.apply_pending(APP).map(drop)
}

/// Waits until the `Ready` message of the Workspace `app` contains `expected`, and returns the Workspace.
fn wait_message(namespace: &Namespace, expected: &str) -> Result<Value> {
    namespace.wait(APP, &format!("Ready reports {expected:?}"), |workspace| {
        let is_reported = message(workspace, "Ready").contains(expected);
        is_reported.then(|| workspace.clone())
    })
}
