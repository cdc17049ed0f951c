//! A pull request from its preview to its apply, without webhooks.

use anyhow::Result;
use ashlar_e2e::eventually;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, StandIn, StatusState};
use serde_json::json;

use super::{
    approve_preview, check_requests, create_app, merge, propose_resource, start_github, start_gitlab,
    wait_preview,
};
use crate::{
    pull_requests::fixture::{Fixture, entry},
    team::APP,
};

#[test]
fn a_github_pull_request_is_previewed_and_applied_by_polling() -> Result<()> {
    let fixture = start_github("github", &[])?;
    let (number, head) = open_and_report(&fixture)?;
    wait_idle(&fixture.host)?;

    let queued = fixture.host.enter_merge_queue(number)?;
    assert_eq!(
        fixture.wait_status(&queued, StatusState::Success)?,
        fixture.wait_status(&head, StatusState::Success)?
    );
    approve_and_merge(&fixture, number, &head)
}

#[test]
fn a_gitlab_merge_request_is_previewed_and_applied_by_polling() -> Result<()> {
    let fixture = start_gitlab("gitlab", &[])?;
    let (number, head) = open_and_report(&fixture)?;
    approve_and_merge(&fixture, number, &head)
}

#[test]
fn a_merge_is_noticed_if_the_reopening_was_not() -> Result<()> {
    let fixture = start_gitlab("reopened", &[])?;
    let (number, _) = open_and_report(&fixture)?;
    fixture.host.close(number)?;
    fixture.wait_comment(number, &["closed without a merge"])?;

    fixture.host.reopen(number)?;
    merge(&fixture.host, number)?;
    fixture.namespace.request(APP, "merged")?;
    let status = fixture.wait_request(number, "the merge is recorded", |status| {
        status["state"] == "Merged" && entry(status, APP)["outcome"]["phase"] == "AwaitingApproval"
    })?;
    assert_eq!(status["mergeCommit"], fixture.host.head(DEFAULT_BRANCH)?);
    Ok(())
}

/// Opens a pull request, and waits for its comment and its commit status. Returns its number and its head commit.
fn open_and_report(fixture: &Fixture<StandIn>) -> Result<(u64, String)> {
    create_app(fixture, json!({}))?;
    fixture.create_repository(json!({"webhook": null}))?;
    fixture.host.protect(DEFAULT_BRANCH, &fixture.status_context())?;

    let (number, head) = propose_resource(&fixture.host, "added")?;
    wait_preview(fixture, number, &head)?;
    let status = fixture.wait_status(&head, StatusState::Success)?;
    assert_eq!(status.description, "1 Workspace with changes (app)");
    fixture.wait_comment(number, &["| `app` | Planned | `+1 ~0 -0` |", &head[..12]])?;
    Ok((number, head))
}

/// Waits until several consecutive polls have each sent two requests, all of which were answered with status 304.
fn wait_idle(host: &StandIn) -> Result<()> {
    // The second request rotates between the merge queue, the comment and the commit status.
    const POLLS: usize = 4;
    eventually("the polls use none of the rate limit", || {
        let requests = host.api_requests()?;
        let latest = &requests[requests.len().saturating_sub(2 * POLLS)..];
        let listings = latest.iter().filter(|request| request.target.contains("/pulls?"));
        Ok(listings.count() >= POLLS && latest.iter().all(|request| request.status == Some(304)))
    })
}

fn approve_and_merge(fixture: &Fixture<StandIn>, number: u64, head: &str) -> Result<()> {
    let comment = fixture.wait_comment(number, &[])?;
    let digest = approve_preview(fixture, &fixture.user("bob", "approver")?, number, head)?;
    let workspace = fixture.namespace.workspace(APP)?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);

    merge(&fixture.host, number)?;
    let workspace = fixture.wait_applied(APP, &digest)?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 2);
    let status = fixture.wait_request(number, "the apply is recorded", |status| {
        entry(status, APP)["outcome"]["phase"] == "Applied"
    })?;
    assert_eq!(status["state"], "Merged");
    assert_eq!(status["mergeCommit"], fixture.host.head(DEFAULT_BRANCH)?);
    let outcome = fixture.wait_comment(number, &["merged and applied", "| `app` | Applied |"])?;
    assert_eq!(outcome.id, comment.id);
    check_requests(&fixture.host)
}
