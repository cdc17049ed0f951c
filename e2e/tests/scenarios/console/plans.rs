//! The review together with PlanPolicies, drift, state edits and destroy plans.

use anyhow::Result;
use serde_json::json;

use super::{app_path, check_page, list, open_local, start_browser};
use crate::{
    kiln,
    team::{APP, Team, assert_fails},
};

#[test]
fn policies_decide_who_can_approve_and_a_replaced_plan_can_be_rejected() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-policy", &[])?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    team.grant("author", "approver")?;
    team.set_policy(json!({"rules": [
        {"name": "ssh", "effect": "Deny", "changes": {}, "expression": "change.after.input == 22"},
        {"name": "peer", "effect": "RequireApproval", "require": {"excludeAuthor": true}},
    ]}))?;
    author.write("22", json!({}))?;
    team.wait_held("The plan is denied", 0)?;
    let console = open_local(&browser, namespace, "bob")?;
    let open_review = || browser.open(&console.url(&app_path(namespace, "/plan")));
    open_review()?;
    browser.wait_for("#summary", "ssh")?;
    check_page(&browser)?;
    browser.run("Object.assign(document.getElementById('reject'), {value: 'Approve'}).click()")?;
    browser.wait_for("h1", "Your decision was not recorded")?;
    assert!(list(namespace, "planapprovals")?.is_empty());

    author.write("443", json!({}))?;
    let applied = namespace.pending(APP, "")?;
    assert_fails(author.approve(&applied), "does not count");
    open_review()?;
    browser.wait_for("#decisions", "Not counted: the approver is an author")?;
    browser.click("#approve")?;
    browser.wait_for("#summary", "Applied")?;
    let review = browser.url()?;

    // The record of the approvers outlasts the next plan.
    author.write("80", json!({}))?;
    let replaced = namespace.pending(APP, &applied)?;
    browser.open(&review)?;
    let decisions = browser.text("#decisions")?;
    let (before_bob, after_bob) = decisions.split_once("bob").unwrap_or_default();
    assert!(before_bob.contains("started without it") && !after_bob.contains("Not counted"));

    open_review()?;
    author.write("8080", json!({}))?;
    namespace.pending(APP, &replaced)?;
    browser.wait_for("#replaced", "out of date")?;
    browser.click("#reject")?;
    namespace.wait(APP, "the rejected changes are held", |workspace| {
        (workspace["status"]["holds"][0]["reason"] == "ApprovalRejected").then_some(())
    })
}

#[test]
fn drift_a_state_edit_and_a_destroy_are_reviewed() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-kinds", &[])?;
    let namespace = &team.namespace;
    let module = r#"resource "kiln_pot" "pot" {
      count = 2
      name  = "pot-${count.index}"
      glaze = "blue"
    }"#;
    let mut workspace: serde_json::Value =
        serde_json::from_str(&kiln::workspace(namespace, module, json!({})))?;
    workspace["metadata"]["name"] = json!(APP);
    workspace["spec"]["approval"] = json!({"policy": "Manual"});
    workspace["spec"]["deletionPolicy"] = json!("Destroy");
    namespace.apply(&workspace.to_string())?;
    let console = open_local(&browser, namespace, "bob")?;
    let approve = |earlier: &str, title: &str, change: &str| -> Result<String> {
        let digest = namespace.pending(APP, earlier)?;
        browser.open(&console.url(&app_path(namespace, "/plan")))?;
        browser.wait_for("#summary h2", title)?;
        browser.wait_for("main", change)?;
        browser.click("#approve")?;
        browser.wait_for("#summary", "Applied")?;
        Ok(digest)
    };
    let digest = approve("", "Plan", "kiln_pot.pot[1]")?;

    let id = &namespace.world.pots()?[0];
    let mut pot = namespace.world.pot(id)?;
    pot["attributes"]["glaze"] = json!("red");
    namespace.world.put_pot(id, &pot)?;
    browser.open(&console.url("/drift"))?;
    namespace.request(APP, "again")?;
    browser.wait_for("#results", "glaze")?;
    check_page(&browser)?;
    let digest = approve(&digest, "Plan", "\"red\"")?;

    team.grant("author", "state-admin")?;
    team.user("author").plugin("state rm app kiln_pot.pot[1]")?;
    let digest = approve(&digest, "State edit", "kiln_pot.pot[1]")?;
    let digest = namespace.pending(APP, &digest)?;

    namespace.kubectl(&["delete", "workspace", APP, "--wait=false"])?;
    namespace.pending(APP, &digest)?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.wait_for("#heading", "Deleting")?;
    browser.wait_for("#summary h2", "Destroy plan")?;
    browser.click("#approve")?;
    namespace.wait_gone(APP)?;
    browser.wait_for("h1", "Not found")?;
    assert_eq!(namespace.world.pots()?.len(), 1);
    Ok(())
}
