//! A success and an approval count only for the target and the history that they were given for.

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::{GitHost, MergeMethod, NewPullRequest, Push, StatusState};
use serde_json::json;

use super::{
    Fixture, approve, create_automatic, merge, patch_repository, propose, push, resource, start, wait_current,
};
use crate::pull_requests::fixture::{all_steps, entry};

#[test]
fn a_success_counts_only_for_its_target() -> Result<()> {
    let fixture = start("gitea-targets", json!({"maxOpen": 1}))?;
    let mut files = Vec::from(["a", "b", "c", "stacked", "renamed"].map(|name| resource("prod", name)));
    files.push(resource("staging", "a"));
    push(&fixture.host, "main", &files)?;
    for name in ["prod", "staging"] {
        create_automatic(&fixture, name, json!({}))?;
    }
    wait_current(&fixture, &["prod", "staging"])?;
    fixture.host.protect("main", &fixture.status_context())?;
    let limit = check_limit(&fixture);
    patch_repository(&fixture, json!({"pullRequests": {"maxOpen": 20}}), "True")?;
    all_steps([
        ("maxOpen", limit),
        ("withdrawn change", check_withdrawn_change(&fixture)),
        ("unseen close", check_unseen_close(&fixture)),
        ("stacked pull request", check_stacked(&fixture)),
        ("renamed default branch", check_renamed_default_branch(&fixture)),
    ])
}

fn check_limit(fixture: &Fixture) -> Result<()> {
    let host = &fixture.host;
    let (first, head) = propose(host, "first", &[("stacks/prod/b.tf", None)])?;
    fixture.wait_phase(first, &head, "prod", "Planned")?;
    let (_, readme) = propose(host, "readme", &[("README.md", Some("# Changed\n"))])?;
    fixture.wait_status(&readme, StatusState::Success)?;

    let (second, head) = propose(host, "second", &[("stacks/prod/c.tf", None)])?;
    fixture.wait_phase(second, &head, "prod", "Waiting")?;
    fixture.wait_comment(second, &["maxOpen"])?;
    fixture.wait_status(&head, StatusState::Pending)?;
    host.close(first)?;
    fixture.wait_status(&head, StatusState::Success)?;
    host.close(second)
}

/// The last apply of `prod` is older than the pull request.
fn check_withdrawn_change(fixture: &Fixture) -> Result<()> {
    let (host, prod, staging) = (
        &fixture.host,
        resource("prod", "added"),
        resource("staging", "added"),
    );
    let files = [&staging, &prod].map(|(path, text)| (path.as_str(), Some(text.as_str())));
    let (number, head) = propose(host, "withdrawn", &files)?;
    fixture.wait_phase(number, &head, "prod", "Planned")?;
    let head = host.push(&Push {
        force: true,
        ..Push::new("withdrawn", &files[..1])
    })?;
    fixture.wait_phase(number, &head, "prod", "Unaffected")?;
    merge(host, number)?;
    let status = fixture.wait_request(number, "both Workspaces have an outcome", |status| {
        let prod = &entry(status, "prod")["outcome"]["phase"];
        entry(status, "staging")["outcome"]["phase"] == "Applied" && prod.is_string() && prod != "InProgress"
    })?;
    ensure!(
        entry(&status, "prod")["outcome"]["phase"] == "UpToDate",
        "{status:#}"
    );
    Ok(())
}

fn check_unseen_close(fixture: &Fixture) -> Result<()> {
    let host = &fixture.host;
    fixture
        .namespace
        .patch("staging", &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    fixture.namespace.wait_for("staging", "Ready", "True")?;
    let (number, head) = propose(host, "reopened", &[("stacks/staging/a.tf", Some(""))])?;
    fixture.wait_status(&head, StatusState::Success)?;
    approve(&fixture.user("bob", "approver")?, number)?;

    patch_repository(fixture, json!({"suspend": true}), "False")?;
    host.close(number)?;
    host.reopen(number)?;
    merge(host, number)?;
    patch_repository(fixture, json!({"suspend": false}), "True")?;
    fixture.wait_request(number, "the merge is recorded", |status| {
        status["state"] == "Merged"
    })?;
    let approvals = fixture.list("planapprovals")?;
    ensure!(approvals.is_empty(), "{approvals:#?}");
    Ok(())
}

fn check_stacked(fixture: &Fixture) -> Result<()> {
    let host = &fixture.host;
    host.commit("one", "main", &[("one.md", Some("one"))])?;
    let head = host.commit("two", "one", &[("stacks/prod/stacked.tf", None)])?;
    let number = host.open_pull_request(&NewPullRequest {
        base: "one",
        ..NewPullRequest::new("two")
    })?;
    fixture.wait_request(number, "the result is reported", |status| {
        status["result"] == "Succeeded" && status["report"]["statusHash"].is_string()
    })?;

    patch_repository(fixture, json!({"suspend": true}), "False")?;
    host.retarget(number, "main")?;
    let is_merged = host.merge(number, MergeMethod::Squash)?;
    patch_repository(fixture, json!({"suspend": false}), "True")?;
    ensure!(!is_merged, "the success for another target allowed the merge");
    let own = host.status(&head, &format!("{}/one", fixture.status_context()))?;
    ensure!(
        own.as_ref()
            .is_some_and(|status| status.state == StatusState::Success),
        "{own:?}"
    );

    fixture.wait_status(&head, StatusState::Success)?;
    host.retarget(number, "one")?;
    fixture.wait_status(&head, StatusState::Pending)?;
    host.close(number)
}

fn check_renamed_default_branch(fixture: &Fixture) -> Result<()> {
    let (number, head) = propose(&fixture.host, "renamed", &[("stacks/prod/renamed.tf", None)])?;
    fixture.wait_phase(number, &head, "prod", "Planned")?;
    fixture.host.rename_branch("main", "trunk")?;
    let status = fixture.wait_request(number, "the new target has a result", |status| {
        status["targetBranch"] == "trunk" && status["result"] == "Succeeded"
    })?;
    ensure!(entry(&status, "prod")["phase"] == "Planned", "{status:#}");
    Ok(())
}
