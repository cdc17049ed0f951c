//! The review of a preview in the console.

use anyhow::{Context, Result};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StatusState};
use serde_json::json;

use super::{
    add_resource, check_requests, commit, create_app, merge, propose_resource, start_github, wait_preview,
};
use crate::{
    console::{app_path, check_page, open_local, start_browser},
    team::APP,
};

const ORIGIN: &str = "https://ashlar.example.test";

#[test]
fn a_comment_links_to_the_console_whose_approval_survives_the_merge() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let fixture = start_github("console-preview", &[&format!("console.url={ORIGIN}")])?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    fixture.create_repository(json!({}))?;
    create_app(&fixture, json!({}))?;
    fixture.user("bob", "approver")?;
    let console = open_local(&browser, namespace, "bob")?;
    let review = |name: &str| -> Result<(u64, String)> {
        let (number, head) = propose_resource(host, name)?;
        let digest = wait_preview(&fixture, number, &head)?;
        let comment = fixture.wait_comment(number, &[ORIGIN, "Planned"])?;
        let path = comment
            .text
            .split(ORIGIN)
            .nth(1)
            .and_then(|rest| rest.split(')').next());
        let path = path.context("the comment has no link")?;
        let status = fixture.wait_status(&head, StatusState::Success)?;
        assert_eq!(status.target_url, Some(format!("{ORIGIN}{path}")));
        browser.open(&console.url(path))?;
        check_page(&browser)?;
        browser.click(".rows .button")?;
        browser.wait_for(".change", &format!("terraform_data.{name}"))?;
        Ok((number, digest))
    };
    let approve = |name: &str| -> Result<(u64, String)> {
        let reviewed = review(name)?;
        browser.click("#approve")?;
        browser.wait_for("#decisions", "bob")?;
        Ok(reviewed)
    };

    let (number, digest) = approve("first")?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;
    browser.wait_for("#summary", "Applied")?;

    // A page that stays open during the merge approves the Workspace's own plan.
    let (number, digest) = review("late")?;
    merge(host, number)?;
    browser.wait_for("#summary .title", "Needs approval")?;
    browser.click("#approve")?;
    fixture.wait_applied(APP, &digest)?;

    // Another commit changes the plan, and the review says how.
    let (number, digest) = approve("second")?;
    namespace.patch(APP, &json!({"spec": {"suspend": true}}))?;
    add_resource(host, DEFAULT_BRANCH, "unreviewed")?;
    merge(host, number)?;
    namespace.patch(APP, &json!({"spec": {"suspend": null}}))?;
    namespace.wait(APP, "the approval is outdated", |workspace| {
        let status = &workspace["status"];
        (status["approval"]["ignored"][0]["message"]
            .as_str()?
            .contains("differs")
            && status["plan"]["digest"] != digest)
            .then_some(())
    })?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.wait_for("#comparison", &format!("approved on pull request {number}"))?;
    assert!(
        browser
            .text("#comparison")?
            .contains("terraform_data.unreviewed: create is now planned")
    );
    browser.open(&console.url(&app_path(namespace, "/pull-requests")))?;
    browser.wait_for("#tab", "Awaiting approval")?;
    check_page(&browser)?;
    check_requests(host)
}

#[test]
fn a_dependents_preview_can_be_approved_only_with_known_outputs() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let fixture = start_github("console-dependents", &[])?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    let write = |branch: &str, value: &str| {
        let text =
            format!("resource \"terraform_data\" \"{branch}\" {{}}\noutput \"id\" {{ value = {value} }}\n");
        commit(host, branch, &[("network/main.tf", &text)])
    };
    let reader =
        "variable \"id\" {}\nresource \"terraform_data\" \"database\" { triggers_replace = var.id }\n";
    commit(host, DEFAULT_BRANCH, &[("app/main.tf", reader)])?;
    write(DEFAULT_BRANCH, "\"a\"")?;
    fixture.create_repository(json!({}))?;
    fixture.create_workspace("network", "network", json!({}))?;
    fixture.apply_pending("network")?;
    let spec = json!({
        "variables": [{"name": "id", "valueFrom": {"outputRef": {"name": "network", "output": "id"}}}],
        "pullRequests": {"upstreamOutputs": "Planned"},
    });
    fixture.create_workspace(APP, APP, spec)?;
    fixture.apply_pending(APP)?;
    fixture.user("bob", "approver")?;
    let console = open_local(&browser, namespace, "bob")?;
    for (branch, value, phase, text) in [
        ("known", "\"b\"", "Planned", "planned outputs of"),
        ("unknown", "terraform_data.unknown.id", "Planned", "Provisional"),
        ("invalid", "var.missing", "Waiting", "Not planned"),
    ] {
        let head = write(branch, value)?;
        let number = host.open_pull_request(&NewPullRequest::new(branch))?;
        fixture.wait_phase(number, &head, APP, phase)?;
        browser.open(&console.url(&app_path(namespace, "/pull-requests")))?;
        browser.click(".rows .name")?;
        browser.wait_for("#pull-request .rows", text)?;
        check_page(&browser)?;
        if phase == "Planned" {
            browser.click(".button[href*='/workspaces/app/']")?;
            browser.wait_for("#summary", text)?;
            browser.wait_for(".destructions", "forced by triggers_replace")?;
            assert_eq!(browser.has("#decision, .command")?, branch == "known");
            check_page(&browser)?;
        }
    }
    check_requests(host)
}
