//! Previews with planned outputs when the upstream preview fails, is replaced, or does not count.

use anyhow::{Context, Result};
use ashlar_e2e::eventually;
use ashlar_testkit::git_hosts::{StandIn, StatusState};
use serde_json::{Value, json};

use super::{Fixture, check_requests, commit, merge, start_github, start_gitlab, text};
use crate::pull_requests::{
    dependents::{TOP, TOP_FILE, check_canaries, create_all, propose_top, reads, top},
    fixture::entry,
};

const BRANCH: &str = "change";
const MIDDLE: &str = "middle";
const BOTTOM: &str = "bottom";

// Guards: guarantee a-pull-requests-report-is-current
#[test]
fn a_failure_or_a_removed_output_fails_the_status_and_stops_the_chain() -> Result<()> {
    let fixture = start_chain(start_github("chain-failures", &[])?)?;
    let namespace = &fixture.namespace;
    // The provider rejects this glaze.
    let (number, head) = propose_top(&fixture.host, BRANCH, &top("lead", "red"))?;
    wait_phases(&fixture, number, &head, ["Failed", "Waiting", "Waiting"])?;
    fixture.wait_status(&head, StatusState::Failure)?;
    fixture.wait_comment(number, &["Not planned", "`middle`", "`bottom`"])?;

    let head = push(
        &fixture,
        &top("blue", "red").replace("output \"glaze\"", "output \"color\""),
    )?;
    let status = wait_phases(&fixture, number, &head, ["Planned", "Failed", "Waiting"])?;
    assert!(
        text(&entry(&status, MIDDLE)["message"]).contains("\"glaze\""),
        "{status:#}"
    );
    fixture.wait_status(&head, StatusState::Failure)?;

    let mut spec = middle();
    spec["variables"][0]["valueFrom"]["outputRef"]["optional"] = json!(true);
    namespace.patch(MIDDLE, &json!({"spec": spec}))?;
    fixture.wait_comment(number, &["plain-middle-bottom"])?;
    fixture.wait_status(&head, StatusState::Success)?;

    // The error quotes a value that only the upstream preview has.
    let fault =
        json!({"op": "plan_update", "key": MIDDLE, "summary": "Bad password", "detail": "got CANARY-GREEN"});
    namespace.world.faults(&json!([fault]))?;
    let head = push(&fixture, &top("green", "red"))?;
    fixture.wait_comment(number, &["Bad password"])?;
    check_canaries(&fixture, number, &head)?;
    check_requests(&fixture.host)
}

#[test]
fn planned_outputs_need_the_opt_in_and_an_upstream_that_will_apply() -> Result<()> {
    const PLANNED: [&str; 3] = ["Planned"; 3];
    let fixture = start_chain(start_github("chain-current", &[])?)?;
    let unread = top("blue", "red") + "output \"unread\" { value = 1 }\n";
    let (number, head) = propose_top(&fixture.host, BRANCH, &unread)?;
    let wait_unaffected =
        |head: &str| wait_phases(&fixture, number, head, ["Planned", "Unaffected", "Unaffected"]);
    wait_unaffected(&head)?;
    let description = fixture.wait_status(&head, StatusState::Success)?.description;
    assert!(!description.contains("not covered"), "{description}");

    let head = push(&fixture, &top("green", "red"))?;
    wait_phases(&fixture, number, &head, PLANNED)?;
    let patch = |name: &str, spec: Value| fixture.namespace.patch(name, &json!({"spec": spec}));
    for (field, value) in [("suspend", json!(true)), ("mode", json!("PlanOnly"))] {
        patch(TOP, json!({field: value}))?;
        wait_unaffected(&head).context(field)?;
        patch(TOP, json!({field: null}))?;
        wait_phases(&fixture, number, &head, PLANNED).context(field)?;
    }

    patch(MIDDLE, json!({"pullRequests": {"upstreamOutputs": null}}))?;
    wait_unaffected(&head)?;
    let calls = || fixture.namespace.world.count("start", "plan_update", MIDDLE);
    let before = calls()?;
    let head = push(&fixture, &top("white", "red"))?;
    let description = fixture.wait_status(&head, StatusState::Success)?.description;
    assert!(description.contains("not covered"), "{description}");
    fixture.wait_comment(number, &[&head[..12], "`middle`", "`bottom`"])?;
    assert_eq!(calls()?, before);
    Ok(())
}

// Guards: guarantee a-preview-changes-nothing
#[test]
fn a_chain_survives_a_push_and_restarts_and_reaches_no_real_plan() -> Result<()> {
    let fixture = start_chain(start_gitlab("chain-restart", &[])?)?;
    let world = &fixture.namespace.world;
    world.block("plan_update", BOTTOM)?;
    let blocked = || world.count("blocked", "plan_update", BOTTOM);
    let (number, _) = propose_top(&fixture.host, BRANCH, &top("green", "red"))?;
    world.wait_blocked("plan_update", BOTTOM)?;
    let head = push(&fixture, &top("white", "red"))?;
    eventually("a second preview replaces the blocked one", || Ok(blocked()? > 1))?;
    let status = wait_phases(&fixture, number, &head, ["Planned", "Planned", "Pending"])?;
    assert_eq!(status["result"], "Pending");
    fixture.wait_status(&head, StatusState::Pending)?;

    let fixture = fixture.restart()?;
    fixture.namespace.world.release()?;
    let finished = fixture.wait_result(number, &head, "Succeeded")?;
    let digest = |name: &str| text(&entry(&finished, name)["plan"]["digest"]);
    assert_eq!(entry(&status, MIDDLE)["plan"]["digest"], digest(MIDDLE));
    fixture.wait_comment(number, &["white-middle-bottom"])?;
    let command = format!("ashlar approve --pull-request {number}");
    fixture.user("bob", "approver")?.kubectl(&command, "yes\n")?;

    fixture.namespace.request(MIDDLE, "before-the-merge")?;
    let standing = fixture
        .namespace
        .wait(MIDDLE, "the request is handled", |workspace| {
            let status = &workspace["status"];
            (status["lastHandledReconcileAt"] == "before-the-merge")
                .then(|| status["plan"]["standing"].clone())
        })?;
    assert_eq!(standing, "Empty");

    let fixture = fixture.restart()?;
    assert_eq!(fixture.namespace.world.count("start", "update", "")?, 0);
    merge(&fixture.host, number)?;
    for name in [TOP, MIDDLE, BOTTOM] {
        fixture.wait_applied(name, digest(name))?;
    }
    check_requests(&fixture.host)
}

#[test]
fn a_rule_that_lacks_only_an_upstream_value_does_not_fail_the_status() -> Result<()> {
    let fixture = start_chain(start_github("chain-rules", &[])?)?;
    let namespace = &fixture.namespace;
    let deny = |name: &str, test: &str| {
        let rule = json!({
            "name": name, "effect": "Deny", "changes": {"types": ["kiln_pot"]},
            "expression": format!("workspace.name == 'middle' && {test}"),
        });
        let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": namespace.name}});
        namespace.apply_all([json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": namespace.name},
            "spec": {"namespaceSelector": selector, "rules": [rule]},
        })])
    };
    let (number, head) = propose_top(&fixture.host, BRANCH, &top("green", "white"))?;
    for (name, test, phase, state) in [
        (
            "known",
            "change.after.glaze == 'green-middle'",
            "Denied",
            StatusState::Failure,
        ),
        (
            "sensitive",
            "change.after.tags.password == ''",
            "Denied",
            StatusState::Failure,
        ),
        (
            "upstream",
            "change.after.clay == 'pot-top-2'",
            "Planned",
            StatusState::Success,
        ),
    ] {
        let name = format!("rule-{name}");
        deny(&name, test)?;
        fixture.wait_request(
            number,
            &format!("the preview is {phase} under {name}"),
            |status| {
                let entry = entry(status, MIDDLE);
                entry["phase"] == phase && entry["rules"].to_string().contains(&name)
            },
        )?;
        fixture.wait_comment(number, &[&name])?;
        fixture.wait_status(&head, state)?;
    }

    merge(&fixture.host, number)?;
    fixture.apply_pending(TOP)?;
    namespace.wait_reason(MIDDLE, "PolicyDenied")?;
    namespace
        .kubectl(&["delete", "planpolicy", &namespace.name])
        .map(drop)
}

fn middle() -> Value {
    reads(&[(TOP, "glaze"), (TOP, "id"), (TOP, "password")])
}

fn start_chain(fixture: Fixture<StandIn>) -> Result<Fixture<StandIn>> {
    create_all(
        &fixture,
        &[
            (TOP, json!({})),
            (MIDDLE, middle()),
            (BOTTOM, reads(&[(MIDDLE, "glaze")])),
        ],
    )?;
    fixture.create_repository(json!({"pullRequests": {"comment": "Diff"}}))?;
    Ok(fixture)
}

fn push(fixture: &Fixture<StandIn>, module: &str) -> Result<String> {
    commit(&fixture.host, BRANCH, &[(TOP_FILE, module)])
}

/// Waits until the previews have these phases, from the top, and returns the status of the PullRequest.
fn wait_phases(fixture: &Fixture<StandIn>, number: u64, head: &str, phases: [&str; 3]) -> Result<Value> {
    fixture.wait_request(number, &format!("the previews are {phases:?}"), |status| {
        let actual = [TOP, MIDDLE, BOTTOM].map(|name| text(&entry(status, name)["phase"]));
        status["headCommit"] == head && actual == phases
    })
}
