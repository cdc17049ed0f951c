//! The Git host of the cases with a pull request.
//!
//! The same actions give the stand-in the same commit IDs, so the test repeats the recorder's actions. Do not change them.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::Value;

use super::{
    git::{HOST_ADDRESS, listen},
    items,
};

pub(crate) const WORKSPACE: &str = "previewed";
/// The name of the PullRequest object.
pub(crate) const PULL_REQUEST: &str = "infra-1";
/// The file in the fixture with the operator's comment on the pull request.
pub(crate) const COMMENT_FILE: &str = "comment.txt";

const MODULE: &str = r#"
resource "terraform_data" "base" {}
resource "terraform_data" "updated" { input = "RELEASE" }
output "release" { value = terraform_data.updated.output }
"#;
const DEPENDENT: &str = r#"
variable "upstream" {}
resource "terraform_data" "replaced" { triggers_replace = var.upstream }
"#;
/// A module with an ordinary object, and one that the OpenTofu dialect marks as retained.
pub(crate) const RETAINED: &str = r#"
resource "terraform_data" "ordinary" {}
resource "terraform_data" "retained" {
  lifecycle { destroy = false }
}
"#;

/// Starts a host whose default branch has the first release, in the directory `app`.
pub(crate) fn start_host() -> Result<StandIn> {
    let host = StandIn::github_on(listen(HOST_ADDRESS)?)?;
    commit_release(&host, DEFAULT_BRANCH, "first")?;
    Ok(host)
}

/// Opens a pull request for the second release, and returns its number and its head commit.
pub(crate) fn propose_release(host: &StandIn) -> Result<(u64, String)> {
    let head = commit_release(host, "change", "second")?;
    Ok((host.open_pull_request(&NewPullRequest::new("change"))?, head))
}

/// Like [`start_host`], and adds the output `label` and a module in the directory `dependent`.
pub(crate) fn start_host_with_dependent() -> Result<StandIn> {
    let host = start_host()?;
    let files = [
        ("app/label.tf", Some(r#"output "label" { value = "first" }"#)),
        ("dependent/main.tf", Some(DEPENDENT)),
    ];
    host.commit(DEFAULT_BRANCH, DEFAULT_BRANCH, &files)?;
    Ok(host)
}

/// Like [`propose_release`], and changes `label` too. That output is known in the plan, whereas `release` is unknown.
pub(crate) fn propose_outputs(host: &StandIn) -> Result<(u64, String)> {
    let label = ("app/label.tf", Some(r#"output "label" { value = "second" }"#));
    host.commit("change", DEFAULT_BRANCH, &[label])?;
    propose_release(host)
}

/// Like [`start_host`], and adds the resources of [`RETAINED`].
pub(crate) fn start_host_with_retained_object() -> Result<StandIn> {
    let host = start_host()?;
    host.commit(
        DEFAULT_BRANCH,
        DEFAULT_BRANCH,
        &[("app/retained.tf", Some(RETAINED))],
    )?;
    Ok(host)
}

/// Opens a pull request that removes the resources of [`RETAINED`], and returns its head commit.
pub(crate) fn propose_deletion(host: &StandIn) -> Result<String> {
    let head = host.commit("change", DEFAULT_BRANCH, &[("app/retained.tf", None)])?;
    host.open_pull_request(&NewPullRequest::new("change"))?;
    Ok(head)
}

/// The entry of a Workspace in a PullRequest's status, or null.
pub(crate) fn preview<'a>(request: &'a Value, workspace: &str) -> &'a Value {
    let mut entries = items(&request["status"]["workspaces"]);
    entries
        .find(|entry| entry["name"] == workspace)
        .unwrap_or(&Value::Null)
}

fn commit_release(host: &StandIn, branch: &str, release: &str) -> Result<String> {
    let module = MODULE.replace("RELEASE", release);
    host.commit(branch, DEFAULT_BRANCH, &[("app/main.tf", Some(module.as_str()))])
}
