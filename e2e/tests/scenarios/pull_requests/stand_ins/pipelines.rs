//! On GitLab, the status gates the merge request's current pipeline, and a merge train gets its outcome.

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use ashlar_testkit::git_hosts::{
    DEFAULT_BRANCH, GitHost, NewPullRequest, PipelineKind, StandIn, StatusState,
};
use serde_json::json;

use super::{check_requests, commit, create_app, propose_resource, start_gitlab};
use crate::{
    pull_requests::fixture::{Fixture, all_steps, entry},
    team::APP,
};

#[test]
fn a_failure_gates_each_new_pipeline_and_a_merge_train_has_an_outcome() -> Result<()> {
    let fixture = start_gitlab("pipelines", &[])?;
    create_app(&fixture, json!({}))?;
    fixture.create_repository(json!({}))?;
    fixture.host.require_successful_pipelines();
    all_steps([
        ("new pipelines", check_pipelines(&fixture)),
        ("merge train", check_train(&fixture)),
    ])?;
    check_requests(&fixture.host)
}

fn check_pipelines(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let head = commit(host, "invalid", &[("app/invalid.tf", "unsupported {}\n")])?;
    let number = host.open_pull_request(&NewPullRequest::new("invalid"))?;
    fixture.wait_status(&head, StatusState::Failure)?;
    for kind in [PipelineKind::Branch, PipelineKind::MergedResults] {
        host.run_pipeline(number, kind)?;
        eventually(&format!("the failure gates the {kind:?} pipeline"), || {
            Ok(!host.pipeline_succeeds(number)?)
        })?;
    }

    commit(host, "unfollowed", &[("other.md", "other")])?;
    host.retarget(number, "unfollowed")?;
    fixture.wait_request(number, "the new target is reported", |status| {
        status["targetBranch"] == "unfollowed" && status["report"]["statusHash"].is_string()
    })?;
    ensure!(
        !host.pipeline_succeeds(number)?,
        "a new target turned a failure green"
    );
    host.run_pipeline(number, PipelineKind::MergedResults)?;
    eventually("the new pipeline succeeds", || host.pipeline_succeeds(number))
}

fn check_train(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let (number, head) = propose_resource(host, "added")?;
    commit(host, DEFAULT_BRANCH, &[("README.md", "# Changed\n")])?;
    fixture.wait_phase(number, &head, APP, "Planned")?;
    eventually("the train merges", || host.merge_with_train(number))?;
    let status = fixture.wait_request(number, "the merge has an outcome", |status| {
        entry(status, APP)["outcome"]["phase"] == "AwaitingApproval"
    })?;
    ensure!(status["mergeCommit"] == host.head(DEFAULT_BRANCH)?, "{status:#}");
    Ok(())
}
