//! The review together with PlanPolicies, drift, state edits and destroy plans.

use anyhow::Result;
use ashlar_e2e::Namespace;
use ashlar_testkit::{browser::Browser, local_console::LocalConsole};
use serde_json::json;

use super::{app_path, check_page, list, open_local, start_browser};
use crate::{
    kiln,
    team::{APP, Team},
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
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.wait_for("#summary", "ssh")?;
    browser.wait_for(".obstacle", "Change the configuration or the PlanPolicy")?;
    assert!(!browser.has(".command")?);
    check_page(&browser)?;
    browser.run("Object.assign(document.getElementById('reject'), {value: 'Approve'}).click()")?;
    browser.wait_for("h1", "Your decision was not recorded")?;
    assert!(list(namespace, "planapprovals")?.is_empty());

    author.write("443", json!({}))?;
    let applied = namespace.pending(APP, "")?;
    check_excluded_author(&browser, namespace)?;
    let console = open_local(&browser, namespace, "bob")?;
    let open_review = || browser.open(&console.url(&app_path(namespace, "/plan")));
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

/// The author learns that an approval would not count, but can reject the plan and withdraw that rejection.
fn check_excluded_author(browser: &Browser, namespace: &Namespace) -> Result<()> {
    let console = open_local(browser, namespace, "author")?;
    browser.wait_for("#results h2", "Waiting for other approvers")?;
    browser.wait_for(".rows", "Policy requires approval")?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.wait_for("#objection", "who is not an author must approve")?;
    assert!(!browser.has("#approve")?);
    browser.click("#reject")?;
    browser.wait_for("#approve", "Withdraw rejection")?;
    namespace.wait_reason(APP, "ApprovalRejected")?;
    // A rejection wins over an approval of the same second.
    std::thread::sleep(std::time::Duration::from_secs(1));
    browser.click("#approve")?;
    namespace.wait_reason(APP, "AwaitingApproval").map(drop)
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
    let failed = check_failed_apply(&browser, &console, namespace)?;
    let digest = approve(&failed, "Plan", "kiln_pot.pot[1]")?;
    browser.open(&console.url(&app_path(namespace, "")))?;
    browser.wait_for("#heading", "Ready")?;
    assert!(!browser.has("#failed-apply")?);

    let id = &namespace.world.pots()?[0];
    let mut pot = namespace.world.pot(id)?;
    pot["attributes"]["glaze"] = json!("red");
    namespace.world.put_pot(id, &pot)?;
    browser.open(&console.url("/drift"))?;
    namespace.request(APP, "again")?;
    browser.wait_for("#results", "glaze")?;
    check_page(&browser)?;
    browser.open(&console.url("/"))?;
    browser.wait_for(".rows .dotted", "Drift")?;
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

/// Approves a plan whose apply fails, and returns its digest once the next plan awaits approval.
fn check_failed_apply(browser: &Browser, console: &LocalConsole, namespace: &Namespace) -> Result<String> {
    const ERROR: &str = "Quota exceeded";
    let failed = namespace.pending(APP, "")?;
    namespace
        .world
        .faults(&json!([{"op": "create", "key": "pot-1", "summary": ERROR}]))?;
    browser.open(&console.url(&app_path(namespace, "/plan")))?;
    browser.click("#approve")?;
    let next = namespace.pending(APP, &failed)?;
    namespace.world.faults(&json!([]))?;

    browser.open(&console.url("/"))?;
    browser.wait_for("#results h2", "Failed")?;
    browser.wait_for(".rows", ERROR)?;
    check_page(browser)?;
    browser.click(".rows .button")?;
    browser.wait_for("#summary > :first-child", ERROR)?;
    assert!(browser.has("#approve")?);

    browser.open(&console.url(&app_path(namespace, "")))?;
    browser.wait_for("#tab > :first-child", ERROR)?;
    let command = format!(
        "kubectl ashlar approve {APP} --digest {next} -n {}",
        namespace.name
    );
    browser.wait_for("#obstacles .command", &command)?;
    check_page(browser)?;
    browser.click("#failed-apply a")?;
    browser.wait_for(".timeline", "kiln_pot.pot[1]")?;
    browser.wait_for("main", ERROR)?;
    Ok(failed)
}

#[test]
fn an_uncertain_change_has_two_complete_commands() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-uncertain", &[])?;
    let namespace = &team.namespace;
    let module = r#"resource "kiln_pot" "broker" {
      for_each = toset(["b"])
      name     = each.key
    }"#;
    namespace
        .world
        .faults(&json!([{"op": "create", "key": "b", "crash": true}]))?;
    namespace.apply(&kiln::workspace(
        namespace,
        module,
        json!({"approval": {"policy": "Auto"}}),
    ))?;
    let console = open_local(&browser, namespace, "bob")?;
    browser.wait_for("#results h2", "Uncertain changes")?;
    let (name, namespace) = (kiln::NAME, &namespace.name);
    browser.open(&console.url(&format!("/namespaces/{namespace}/workspaces/{name}")))?;
    for choice in ["--import '<ID>'", "--absent"] {
        let command =
            format!(r#"kubectl ashlar resolve {name} 'kiln_pot.broker["b"]' {choice} -n {namespace}"#);
        browser.wait_for("#obstacles .command", &command)?;
    }
    check_page(&browser)
}
