//! The Git host of the `pull-request` case.
//!
//! The same actions give the stand-in the same commit IDs, so the test repeats the recorder's actions. Do not change them.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};

use super::git::{HOST_ADDRESS, listen};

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

fn commit_release(host: &StandIn, branch: &str, release: &str) -> Result<String> {
    let module = MODULE.replace("RELEASE", release);
    host.commit(branch, DEFAULT_BRANCH, &[("app/main.tf", Some(module.as_str()))])
}
