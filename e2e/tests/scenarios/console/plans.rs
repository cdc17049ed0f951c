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

#[test]
fn the_console_and_the_plugin_explain_a_minimal_refresh() -> Result<()> {
    let Some(browser) = start_browser()? else {
        return Ok(());
    };
    let team = Team::new("console-minimal", &[])?;
    let (namespace, bob, name) = (&team.namespace, team.user("bob"), kiln::NAME);
    let write = |glaze: &str| {
        let module = format!("resource \"kiln_pot\" \"a\" {{\n name = \"a\"\n glaze = \"{glaze}\"\n}}");
        let spec = json!({"plan": {"minimalRefresh": true}, "interval": "1h"});
        namespace.apply(&kiln::workspace(namespace, &module, spec))
    };
    write("blue")?;
    let first = namespace.pending(name, "")?;
    namespace.approve(name, &first)?;
    namespace.wait(name, "the plan is applied", |workspace| {
        (workspace["status"]["lastAppliedPlan"] == first).then_some(())
    })?;
    write("green")?;
    let digest = namespace.pending(name, &first)?;
    let path = format!("/namespaces/{}/workspaces/{name}", namespace.name);
    let console = open_local(&browser, namespace, "bob")?;
    browser.open(&console.url(&format!("{path}/plan")))?;
    check_page(&browser)?;

    // A check that confirms the plan changes only the status.
    let time = "2100-01-01T00:00:00Z";
    let status = json!({"status": {"lastFullRefreshAt": time}});
    namespace
        .api()
        .patch(&format!("/apis/ashlar.dev/v1alpha1{path}/status"), &status)?;
    browser.wait_for(
        &format!("#minimal-refresh:has([datetime='{time}'])"),
        "Last full check",
    )?;
    let review = bob.plugin(&format!("plan {name}"))?;
    let notice = review.lines().find(|line| line.starts_with("Minimal refresh"));
    assert!(notice.is_some_and(|line| line.contains(time)), "{review}");

    bob.plugin(&format!("reject {name} --digest {digest} --yes"))?;
    namespace.wait_reason(name, "ApprovalRejected")?;
    let explain = || bob.plugin(&format!("explain {name}"));
    assert!(explain()?.contains("and then run `kubectl ashlar reconcile"));
    write("blue")?;
    namespace.wait_reason(name, "NoChanges")?;
    assert!(explain()?.contains("without that, run `kubectl ashlar reconcile"));
    browser.open(&console.url(&format!("{path}/plan")))?;
    browser.wait_for("#minimal-refresh", "Last full check")?;

    namespace.world.break_pot("pot-a-1")?;
    write("white")?;
    namespace.wait(name, "the log names the missing object", |_| {
        let log = bob.plugin(&format!("logs {name}")).ok()?;
        log.contains("because kiln_pot.a is missing").then_some(())
    })
}
