//! The permissions that a dependent needs before its providers receive planned outputs.

use anyhow::Result;
use ashlar_testkit::git_hosts::{GitHost, NewPullRequest, Push, StandIn, StatusState};
use serde_json::{Value, json};

use super::create_provider_config;
use crate::{
    pull_requests::{
        dependents::{TOP, TOP_FILE, check_canaries, commit_modules, create_all, propose_top, reads, top},
        fixture::{Fixture, entry},
        stand_ins::{start_github, text},
    },
    team::APP,
};

#[test]
fn an_account_that_may_not_read_an_output_gets_no_planned_value() -> Result<()> {
    let fixture = start("chain-account", "identity.serviceAccounts=optional")?;
    let namespace = &fixture.namespace;
    let subject = format!("--serviceaccount={}:reader", namespace.name);
    for command in [
        "create serviceaccount reader",
        "annotate serviceaccount reader ashlar.dev/allow-workspaces=true",
        "create role reader --verb=get --resource=secrets --resource-name=git",
        &format!("create rolebinding reader --role=reader {subject}"),
    ] {
        namespace.kubectl(&Vec::from_iter(command.split(' ')))?;
    }
    commit_modules(&fixture.host, &[APP])?;
    fixture.create_workspace(TOP, TOP, json!({}))?;
    let mut spec = with_credentials(reads(&[(TOP, "glaze")]));
    spec["serviceAccountName"] = json!("reader");
    spec["pullRequests"]["serviceAccountName"] = json!("reader");
    fixture.create_workspace(APP, APP, spec)?;
    fixture.apply_pending(TOP)?;

    let (number, head) = propose_top(&fixture.host, "change", &top("green", "red"))?;
    let status = fixture.wait_request(number, "the preview names the missing permission", |status| {
        entry(status, TOP)["phase"] == "Planned" && text(&entry(status, APP)["message"]).contains("reader")
    })?;
    assert!(
        status["result"] != "Succeeded" && entry(&status, APP)["plan"].is_null(),
        "{status:#}"
    );
    assert_eq!(namespace.world.count("start", "plan_create", APP)?, 0);

    namespace.patch(
        TOP,
        &json!({"spec": {"outputs": {"shareWith": [namespace.name]}}}),
    )?;
    fixture.wait_comment(number, &["green-app"])?;
    fixture.wait_status(&head, StatusState::Success).map(drop)
}

#[test]
fn the_outputs_of_a_fork_need_the_consent_of_each_dependent() -> Result<()> {
    let fixture = start("chain-fork", "jobs.mode=optional")?;
    let reader = with_credentials(reads(&[(TOP, "glaze"), (TOP, "password")]));
    create_all(&fixture, &[(TOP, with_credentials(json!({}))), (APP, reader)])?;
    let module = top("green", "red");
    let head = fixture.host.push(&Push {
        to_fork: true,
        ..Push::new("change", &[(TOP_FILE, Some(module.as_str()))])
    })?;
    let number = fixture.host.open_pull_request(&NewPullRequest::fork("change"))?;
    let bob = fixture.user("bob", "approver")?;
    for name in [TOP, APP] {
        let command = format!("kubectl ashlar preview {name} ");
        let status = fixture.wait_request(number, &format!("{name} asks for consent"), |status| {
            text(&entry(status, name)["message"]).contains(&command)
        })?;
        assert_eq!(status["result"], "Pending");
        assert_eq!(fixture.namespace.world.count("start", "plan_update", APP)?, 0);
        bob.plugin(&format!("preview {name} --pull-request {number} --commit {head}"))?;
        assert_eq!(
            fixture.wait_phase(number, &head, name, "Planned")?["allowedBy"],
            "bob"
        );
    }
    let plan = bob.plugin(&format!("plan {APP} --pull-request {number}"))?;
    assert!(plan.contains("green-app"), "{plan}");
    fixture.wait_status(&head, StatusState::Success)?;
    check_canaries(&fixture, number, &head)
}

/// `value` is for the chart.
fn start(prefix: &str, value: &str) -> Result<Fixture<StandIn>> {
    let fixture = start_github(prefix, &[value])?;
    let env = json!([{"name": "KILN_DIR", "value": fixture.namespace.world.path()}]);
    create_provider_config(&fixture.namespace, "kiln", json!({"env": env}))?;
    fixture.create_repository(json!({"pullRequests": {"comment": "Diff", "forks": "Approved"}}))?;
    Ok(fixture)
}

fn with_credentials(mut spec: Value) -> Value {
    spec["pullRequests"]["configRefs"] = json!([{"name": "kiln"}]);
    spec
}
