//! When a check starts, how long its result counts, and what it leaves behind.

use std::fs;

use anyhow::Result;
use ashlar_e2e::{Operator, eventually};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::json;

use super::fixture::{Fixture, SCAN, list, text};
use crate::team::APP;

const LONG_AGO: &str = "2000-01-01T00:00:00Z";

#[test]
fn a_result_counts_only_for_its_plan_and_its_policy_file() -> Result<()> {
    let fixture = Fixture::new("current", &[])?;
    let namespace = &fixture.namespace;
    let forbid = |word: &str| {
        let words = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "policy"}, "data": {"words": word}});
        namespace.checks()?.apply(&words.to_string())
    };
    forbid("public-read")?;
    let script = "! grep -of /ashlar/files/policy/words /ashlar/plan.json";
    let files = json!({"filesFrom": [{"configMapRef": {"name": "policy"}}]});
    let _operator = fixture.start(&[fixture.rule(APP, "Deny", script, files)])?;
    fixture.pause(APP)?;
    fixture.create(APP, "1", json!({}))?;
    fixture.wait_starts(APP, 1)?;
    let mut forged = fixture.wait_held(APP, "Pending", "CheckPending")?;
    assert_unlocked(&fixture)?;
    assert_ticket_is_consumed(&fixture)?;

    forged["phase"] = json!("Passed");
    fixture.patch_status(APP, json!({"checks": [forged]}))?;
    namespace.approve(APP, text(&forged["digest"]))?;
    fixture.wait_held(APP, "Pending", "CheckPending")?;

    // The check of the first plan would pass.
    fixture.edit(APP, r#""public-read""#)?;
    fixture.wait_starts(APP, 2)?;
    fixture.resume(APP)?;
    fixture.wait_held(APP, "Matched", "PolicyDenied")?;

    namespace.patch(APP, &json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    fixture.wait_held(APP, "Matched", "PolicyDenied")?;
    forbid("world-writable")?;
    let digest = namespace.pending(APP, "")?;
    let passed = namespace.workspace(APP)?["status"]["checks"].take();
    assert_eq!(passed[0]["phase"], "Passed");
    forbid("public")?;
    namespace.approve(APP, &digest)?;
    fixture.wait_held(APP, "Matched", "PolicyDenied")?;

    // This result is authentic, but for the earlier file.
    fixture.patch_status(APP, json!({"checks": passed}))?;
    fixture.wait_held(APP, "Matched", "PolicyDenied")?;
    forbid("anonymous")?;
    fixture.wait(APP, "Passed", "Applied")?;
    fixture.wait_cleaned_up()
}

fn assert_unlocked(fixture: &Fixture) -> Result<()> {
    for lease in list(&fixture.namespace, "apis/coordination.k8s.io/v1", "leases")? {
        let is_lock = text(&lease["metadata"]["name"]).starts_with("lock-");
        assert!(!is_lock || lease["spec"]["holderIdentity"].is_null(), "{lease:#}");
    }
    Ok(())
}

/// Repeats the command of the running check's init container.
fn assert_ticket_is_consumed(fixture: &Fixture) -> Result<()> {
    let (ticket, plan) = (fixture.file(APP, "ticket"), fixture.file(APP, "again"));
    fs::write(
        &ticket,
        BASE64_STANDARD.decode(text(&fixture.attempts("secrets")?[0]["data"]["ticket"]))?,
    )?;
    let mut fetch = fixture.namespace.bench.cli();
    let output = fetch
        .env_clear()
        .args(["fetch-plan", "--ticket"])
        .arg(ticket)
        .arg("--output")
        .arg(&plan)
        .output()?;
    assert!(
        !output.status.success() && String::from_utf8_lossy(&output.stderr).contains("ticket"),
        "{output:?}"
    );
    assert!(fs::read(plan).unwrap_or_default().is_empty());
    Ok(())
}

#[test]
fn a_restart_neither_repeats_nor_skips_a_check() -> Result<()> {
    let fixture = Fixture::new("restart", &[])?;
    let cases = [("pass", "1"), ("match", r#""public-read""#)];
    let operator = fixture.start(&cases.map(|(name, _)| fixture.rule(name, "Deny", SCAN, json!({}))))?;
    for (name, acl) in cases {
        fixture.pause(name)?;
        fixture.create(name, acl, json!({}))?;
        fixture.wait_starts(name, 1)?;
        fixture.wait_held(name, "Pending", "CheckPending")?;
    }
    operator.kill()?;
    fixture.resume("match")?;
    let _operator = Operator::start(&fixture.namespace, &[])?;
    fixture.wait_held("match", "Matched", "PolicyDenied")?;
    fixture.wait_held("pass", "Pending", "CheckPending")?;
    fixture.resume("pass")?;
    fixture.wait("pass", "Passed", "Applied")?;
    assert_eq!(cases.map(|(name, _)| fixture.starts(name)), [1, 1]);
    fixture.wait_cleaned_up()
}

#[test]
fn a_request_checks_again_but_periodic_and_empty_plans_do_not() -> Result<()> {
    let fixture = Fixture::new("again", &[])?;
    let namespace = &fixture.namespace;
    let _operator = fixture.start(&[fixture.rule(APP, "Deny", "test -e $0.fixed", json!({}))])?;
    fixture.create(APP, "1", json!({}))?;
    let matched = fixture.wait_held(APP, "Matched", "PolicyDenied")?;
    fs::write(fixture.file(APP, "fixed"), "")?;
    fixture.patch_status(APP, json!({"nextRunAt": LONG_AGO}))?;
    namespace.wait(APP, "the periodic plan has ended", |workspace| {
        (text(&workspace["status"]["nextRunAt"]) > LONG_AGO).then_some(())
    })?;
    assert_eq!(fixture.wait_held(APP, "Matched", "PolicyDenied")?, matched);
    assert_eq!(fixture.starts(APP), 1);

    namespace.request(APP, "again")?;
    fixture.wait(APP, "Passed", "Applied")?;
    fixture.wait_cleaned_up()?;
    namespace.request(APP, "empty")?;
    namespace.wait(APP, "the plan is empty", |workspace| {
        let status = &workspace["status"];
        (status["lastHandledReconcileAt"] == "empty" && status["plan"]["standing"] == "Empty").then_some(())
    })?;
    assert_eq!((fixture.attempts("jobs")?.len(), fixture.starts(APP)), (0, 2));
    Ok(())
}

#[test]
fn a_deletion_is_checked_unless_the_expression_skips_it() -> Result<()> {
    let fixture = Fixture::new("removal", &[])?;
    let namespace = &fixture.namespace;
    let names = ["checked", "skipped", "waiting"];
    let mut rules = names.map(|name| fixture.rule(name, "Deny", "true", json!({})));
    rules[1]["expression"] = json!("workspace.name == 'skipped' && plan.creates + plan.updates > 0");
    let _operator = fixture.start(&rules)?;
    for name in ["checked", "skipped"] {
        fixture.create(name, "1", json!({"deletionPolicy": "Destroy"}))?;
        fixture.wait(name, "Passed", "Applied")?;
    }
    names.iter().try_for_each(|name| fixture.pause(name))?;
    fixture.create("waiting", "1", json!({"deletionPolicy": "Retain"}))?;
    fixture.wait_starts("waiting", 1)?;

    namespace.kubectl(&["delete", "workspaces", "--all", "--wait=false"])?;
    namespace.wait_gone("skipped")?;
    namespace.wait_gone("waiting")?;
    fixture.wait("checked", "Pending", "CheckPending")?;
    fixture.resume("checked")?;
    namespace.wait_gone("checked")?;
    assert_eq!(names.map(|name| fixture.starts(name)), [2, 1, 1]);
    fixture.wait_cleaned_up()
}

#[test]
fn checks_take_turns_and_occupy_no_worker() -> Result<()> {
    let fixture = Fixture::new(
        "turns",
        &[
            "checks.maxConcurrent=2",
            "concurrency.plan=1",
            "concurrency.apply=1",
        ],
    )?;
    let names = ["a", "b", "c", "d", "e"];
    let _operator = fixture.start(&names.map(|name| fixture.rule(name, "Deny", SCAN, json!({}))))?;
    for name in names {
        fixture.pause(name)?;
        fixture.create(name, "1", json!({}))?;
    }
    for name in names {
        fixture.wait_held(name, "Pending", "CheckPending")?;
    }
    let starts = || names.iter().map(|name| fixture.starts(name)).sum::<usize>();
    eventually("two checks run", || Ok(starts() >= 2))?;
    fixture.create("unchecked", "1", json!({}))?;
    fixture.namespace.wait_reason("unchecked", "Applied")?;
    assert_eq!((fixture.attempts("jobs")?.len(), starts()), (2, 2));

    names.iter().try_for_each(|name| fixture.resume(name))?;
    for name in names {
        fixture.wait(name, "Passed", "Applied")?;
    }
    fixture.wait_cleaned_up()
}
