//! A check decides whether a pull request can be merged, and examines the merged plan again.

use std::fs;

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, eventually};
use ashlar_testkit::git_hosts::{GitHost, Gitea, MergeMethod, NewPullRequest, StatusState};
use serde_json::json;

use super::{Fixture, create_automatic, digest, merge, patch_repository, pots, push, root, wait_current};
use crate::{
    console::{app_path, open_local, start_browser},
    pull_requests::fixture::entry,
};

const FINDING: &str = "found a forbidden glaze";

#[test]
fn a_check_blocks_the_merge_and_runs_again_before_the_apply() -> Result<()> {
    let bench = Bench::open()?;
    let host = Gitea::start(&ashlar_e2e::tool("ASHLAR_GITEA")?)?;
    let fixture = Fixture::start_in(Namespace::with_checks(&bench, "gitea-checks", &[])?, host)?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    fixture.create_repository(json!({}))?;
    push(host, "main", &[(root("app"), pots("blue", 1))])?;
    create_automatic(
        &fixture,
        "app",
        json!({"variables": [{"name": "name", "value": "app"}]}),
    )?;
    wait_current(&fixture, &["app"])?;
    host.protect("main", &fixture.status_context())?;

    let pause = namespace.world.path().join("pause-check");
    let script = format!(
        "while [ -e '{}' ]; do sleep 0.1; done; \
         if grep -qf /ashlar/files/rules/forbidden /ashlar/plan.json; then echo '{FINDING}'; exit 1; fi",
        pause.display()
    );
    let check = json!({"image": "scanner", "command": ["sh", "-c", script], "filesFrom": [{"configMapRef": {"name": "rules"}}]});
    let policy = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
        "spec": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace.name}},
            "rules": [{"name": "scan", "effect": "Deny", "check": check}],
        },
    });
    forbid(namespace, "crimson")?;
    namespace.apply(&policy.to_string())?;

    let denied = push(host, "change", &[(root("app"), pots("crimson", 1))])?;
    let number = host.open_pull_request(&NewPullRequest::new("change"))?;
    fixture.wait_status(&denied, StatusState::Failure)?;
    let comment = fixture.wait_comment(
        number,
        &["`app` **is denied**", "/scan`", "Not applied (`PolicyDenied`)"],
    )?;
    assert!(!comment.text.contains(FINDING), "{}", comment.text);
    patch_repository(&fixture, json!({"pullRequests": {"comment": "Diff"}}), "True")?;
    fixture.wait_comment(number, &[&format!("```text\n{FINDING}\n```")])?;
    assert!(!host.merge(number, MergeMethod::Squash)?);
    review_output(&fixture, number)?;
    let status = fixture.wait_result(number, &denied, "Failed")?;
    let run = entry(&status, "app")["run"]
        .as_str()
        .unwrap_or_default()
        .to_owned();
    let phases = namespace.kubectl(&[
        "get",
        "runs.ashlar.dev",
        &run,
        "--output=jsonpath={.status.checks[*].phase}",
    ])?;
    assert_eq!(phases, "Matched");

    let fixed = push(host, "change", &[(root("app"), pots("white", 1))])?;
    fixture.wait_status(&fixed, StatusState::Success)?;
    wait_exports(namespace, 0)?;

    // An edited file withdraws the success until the check has passed again.
    fs::write(&pause, "")?;
    forbid(namespace, "scarlet")?;
    fixture.wait_status(&fixed, StatusState::Pending)?;
    assert!(!host.merge(number, MergeMethod::Squash)?);
    fixture.wait_phase(number, &fixed, "app", "Planned")?;
    wait_exports(namespace, 1)?;
    let fixture = fixture.restart()?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    fs::remove_file(&pause)?;
    fixture.wait_status(&fixed, StatusState::Success)?;
    fixture.wait_comment(number, &["/scan` passed", "Expected to apply automatically"])?;
    let status = fixture.wait_result(number, &fixed, "Succeeded")?;
    let digest = digest(&status, "app")?;

    fs::write(&pause, "")?;
    merge(host, number)?;
    namespace.wait("app", "the merged plan is being checked", |workspace| {
        let check = &workspace["status"]["checks"][0];
        (check["digest"] == digest && check["phase"] == "Pending").then_some(())
    })?;
    assert_eq!(namespace.world.pot("pot-app-1")?["attributes"]["glaze"], "blue");
    fs::remove_file(&pause)?;
    let workspace = fixture.wait_applied("app", digest)?;
    assert_eq!(workspace["status"]["checks"][0]["phase"], "Passed");
    fixture.wait_comment(number, &["merged and applied"])?;
    wait_exports(namespace, 0)?;
    namespace.kubectl(&["delete", "planpolicy", &namespace.name])?;
    Ok(())
}

/// The plugin and the console show the output of a preview's check.
fn review_output(fixture: &Fixture, number: u64) -> Result<()> {
    let review = fixture
        .user("bob", "approver")?
        .output(&format!("ashlar plan app --pull-request {number}"), "")?;
    assert!(String::from_utf8(review.stderr)?.contains(FINDING));
    if let Some(browser) = start_browser()? {
        let console = open_local(&browser, &fixture.namespace, "bob")?;
        browser.open(&console.url(&app_path(&fixture.namespace, "/pull-requests")))?;
        browser.click(".rows a.name")?;
        browser.wait_for(".previews", "/scan: Matched")?;
        browser.click(".rows .button")?;
        browser.wait_for("#checks pre", FINDING)?;
    }
    Ok(())
}

fn forbid(namespace: &Namespace, glaze: &str) -> Result<()> {
    let rules = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "rules"}, "data": {"forbidden": glaze}});
    namespace.checks()?.apply(&rules.to_string())?;
    Ok(())
}

/// The label selects one Secret of each export, without its chunks.
fn wait_exports(namespace: &Namespace, count: usize) -> Result<()> {
    eventually(&format!("there are {count} exports"), || {
        let names = namespace.kubectl(&[
            "get",
            "secrets",
            "--selector=ashlar.dev/plans-of",
            "--output=name",
        ])?;
        Ok(names.matches("/ashlar-export").count() == count)
    })
}
