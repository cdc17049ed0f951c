//! The comment and the plugin say before the merge what each Workspace will need.

use anyhow::Result;
use ashlar_e2e::condition;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::{Value, json};

use super::{add_resource, check_requests, create_app, propose_resource, start_github, text, wait_preview};
use crate::{
    pull_requests::fixture::{Fixture, entry},
    team::APP,
    workspaces::unattended::holds,
};

/// Applies one module in each Workspace, and then patches their specs. Returns a previewed pull request that deletes a resource.
fn propose_deletion(fixture: &Fixture<StandIn>, workspaces: &[(&str, Value)]) -> Result<u64> {
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    add_resource(host, DEFAULT_BRANCH, "initial")?;
    add_resource(host, DEFAULT_BRANCH, "db")?;
    for (name, _) in workspaces {
        fixture.create_workspace(name, APP, json!({"approval": {"policy": "Auto"}}))?;
    }
    for (name, spec) in workspaces {
        namespace.wait_reason(name, "Applied")?;
        namespace.patch(name, &json!({"spec": spec}))?;
        namespace.wait(name, "the new spec is in use", |workspace| {
            condition(workspace, "Ready")
        })?;
    }
    let head = host.commit("deletion", DEFAULT_BRANCH, &[("app/db.tf", None)])?;
    let number = host.open_pull_request(&NewPullRequest::new("deletion"))?;
    fixture.create_repository(json!({}))?;
    for (name, _) in workspaces {
        fixture.wait_phase(number, &head, name, "Planned")?;
    }
    Ok(number)
}

#[test]
fn the_comment_says_what_the_merge_does_in_each_workspace() -> Result<()> {
    let fixture = start_github("merge-effects", &[])?;
    let workspaces = [
        ("automatic", json!({})),
        (
            "trial",
            json!({"mode": "PlanOnly", "approval": {"policy": "Manual"}}),
        ),
        (
            "reviewed",
            json!({"approval": {"policy": "Manual", "require": {"count": 2}}}),
        ),
    ];
    let number = propose_deletion(&fixture, &workspaces)?;

    let effects = [
        "| Expected to apply automatically |",
        "| Not applied (`PlanOnly`) |",
        "| Needs 2 approvals (0 of 2) |",
    ];
    let comment = fixture.wait_comment(number, &effects)?.text;
    for ((name, _), effect) in workspaces.iter().zip(effects) {
        let row = comment
            .lines()
            .find(|line| line.starts_with(&format!("| `{name}` |")));
        assert!(row.is_some_and(|row| row.ends_with(effect)), "{name}: {comment}");
    }
    let namespace = &fixture.namespace.name;
    assert_eq!(
        Vec::from_iter(comment.lines().filter(|line| line.contains("ashlar approve"))),
        [format!(
            "kubectl ashlar approve reviewed -n {namespace} --pull-request {number}"
        )],
        "{comment}"
    );
    check_requests(&fixture.host)
}

#[test]
fn an_approval_is_recorded_only_in_the_workspaces_where_it_counts() -> Result<()> {
    let fixture = start_github("partial-approval", &[])?;
    let workspaces = [
        (
            "payments",
            json!({"approval": {"policy": "Manual", "require": {"groups": ["sre"]}}}),
        ),
        ("web", json!({"approval": {"policy": "Manual"}})),
    ];
    let number = propose_deletion(&fixture, &workspaces)?;

    let carol = fixture.user("carol", "approver")?;
    let output = carol.output(&format!("ashlar approve --pull-request {number}"), "yes\n")?;
    let notes = String::from_utf8(output.stderr)?;
    let approvals = fixture.list("planapprovals")?;
    let approved = Vec::from_iter(
        approvals
            .iter()
            .map(|approval| approval["spec"]["workspace"].as_str()),
    );
    assert_eq!(approved, [Some("web")], "{notes}");
    assert!(output.status.success() && notes.contains("payments"), "{notes}");
    Ok(())
}

#[test]
fn a_rejected_change_is_named_as_held_in_an_unrelated_preview() -> Result<()> {
    let fixture = start_github("held-preview", &[])?;
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    create_app(&fixture, json!({}))?;
    let applied = namespace.workspace(APP)?["status"]["lastAppliedPlan"].take();
    fixture.create_repository(json!({}))?;
    let bob = fixture.user("bob", "approver")?;
    add_resource(host, DEFAULT_BRANCH, "db")?;
    namespace.request(APP, "db")?;
    let rejected = namespace.pending(APP, text(&applied))?;
    bob.plugin(&format!("reject {APP} --digest {rejected} --yes"))?;
    namespace.wait(APP, "the change is held", |workspace| {
        (!holds(workspace).is_empty()).then_some(())
    })?;

    let (number, head) = propose_resource(host, "unrelated")?;
    wait_preview(&fixture, number, &head)?;
    let note =
        "These changes are **held**, and need approval under every policy: `create terraform_data.db`.";
    fixture.wait_comment(number, &[note])?;

    fixture.wait_request(number, "the preview has the hold as an obstacle", |status| {
        entry(status, APP)["obstacles"]
            .to_string()
            .contains("ChangesHeld")
    })?;
    let output = bob.output(&format!("ashlar plan {APP} --pull-request {number}"), "")?;
    let notes = String::from_utf8(output.stderr)?;
    assert!(
        output.status.success()
            && notes.contains("ChangesHeld")
            && notes.contains("rejected by bob: create terraform_data.db."),
        "{notes}"
    );
    check_requests(host)
}
