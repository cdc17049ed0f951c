//! A rejection outlasts its pull request, an approval ends with a revert, and a deletion is not merged unseen.

use anyhow::{Result, ensure};
use ashlar_e2e::{condition, eventually, message, reason};
use ashlar_testkit::git_hosts::{GitHost, NewPullRequest, StatusState};
use serde_json::{Value, json};

use super::{
    Fixture, approve, create_automatic, merge, patch_repository, propose, push, resource, start, wait_current,
};
use crate::{pull_requests::fixture::all_steps, team::User};

const NAMES: [&str; 5] = ["retarget", "reopen", "rename", "revert", "prod"];

// Guards: guarantee a-previews-approval-covers-only-the-previewed-plan
// Guards: guarantee a-pull-requests-report-is-current
#[test]
fn decisions_belong_to_the_state() -> Result<()> {
    // Without a comment, a closed pull request is removed immediately.
    let fixture = start("gitea-decisions", json!({"comment": "None"}))?;
    let files = NAMES.map(|name| ["a", "b", "db"].map(|object| resource(name, object)));
    push(&fixture.host, "main", files.as_flattened())?;
    for name in NAMES {
        create_automatic(&fixture, name, json!({"state": {"secretSuffix": name}}))?;
    }
    wait_current(&fixture, &NAMES)?;
    let bob = fixture.user("bob", "approver")?;
    all_steps([
        ("changed base branch", check_retarget(&fixture, &bob)),
        ("closed and reopened", check_reopen(&fixture, &bob)),
        ("renamed Workspace", check_rename(&fixture, &bob)),
        ("reverted merge", check_revert(&fixture, &bob)),
        ("status of another target", check_other_target(&fixture)),
    ])
}

/// Opens a pull request that deletes the object, and waits for its preview.
fn propose_deletion(fixture: &Fixture, name: &str, object: &str) -> Result<u64> {
    let (path, _) = resource(name, object);
    let (number, head) = propose(&fixture.host, &format!("{name}-{object}"), &[(&path, None)])?;
    fixture.wait_phase(number, &head, name, "Planned")?;
    Ok(number)
}

fn reject_deletion(fixture: &Fixture, user: &User<'_>, name: &str) -> Result<u64> {
    let number = propose_deletion(fixture, name, "db")?;
    user.plugin(&format!("reject {name} --pull-request {number}"))?;
    Ok(number)
}

/// Waits until the Workspace has planned the head of `main`, and has applied that plan or stopped.
fn settle(fixture: &Fixture, name: &str) -> Result<Value> {
    let head = fixture.host.head("main")?;
    fixture.namespace.request(name, &head)?;
    fixture.namespace.wait(name, "the head is planned", |workspace| {
        let status = &workspace["status"];
        let is_planned = status["source"]["revision"] == head && status["lastHandledReconcileAt"] == head;
        let is_idle = matches!(
            &*reason(workspace, "Ready")?,
            "Applied" | "NoChanges" | "AwaitingApproval" | "ApprovalRejected"
        );
        (is_planned && is_idle && condition(workspace, "Reconciling").is_none()).then(|| workspace.clone())
    })
}

fn has_object(workspace: &Value, object: &str) -> bool {
    let mut addresses = workspace["status"]["state"]["addresses"]
        .as_array()
        .into_iter()
        .flatten();
    addresses.any(|address| *address == format!("terraform_data.{object}"))
}

fn check_held(fixture: &Fixture, name: &str, cause: &str) -> Result<()> {
    let workspace = settle(fixture, name)?;
    ensure!(has_object(&workspace, "db"), "the object was destroyed");
    ensure!(
        message(&workspace, "Ready").contains(cause),
        "{:#}",
        workspace["status"]
    );
    Ok(())
}

fn check_retarget(fixture: &Fixture, bob: &User<'_>) -> Result<()> {
    let host = &fixture.host;
    let number = reject_deletion(fixture, bob, "retarget")?;
    push(host, "batch", &[resource("retarget", "c")])?;
    host.retarget(number, "batch")?;
    fixture.wait_request(number, "the target has changed", |status| {
        status["targetBranch"] == "batch" && status["workspaces"].is_null()
    })?;
    // A plan that lacks the change does not end the hold.
    settle(fixture, "retarget")?;
    merge(host, number)?;
    merge(host, host.open_pull_request(&NewPullRequest::new("batch"))?)?;
    check_held(fixture, "retarget", "rejected by bob: delete terraform_data.db")?;

    let carol = fixture.user("carol", "approver")?;
    carol.plugin(&format!("dismiss retarget --pull-request {number} --yes"))?;
    let workspace = fixture.namespace.wait_reason("retarget", "Applied")?;
    ensure!(!has_object(&workspace, "db") && workspace["status"]["holds"].is_null());
    Ok(())
}

fn check_reopen(fixture: &Fixture, bob: &User<'_>) -> Result<()> {
    let host = &fixture.host;
    let number = reject_deletion(fixture, bob, "reopen")?;
    host.close(number)?;
    eventually("the PullRequest is removed", || {
        let requests = fixture.list("pullrequests")?;
        Ok(requests.iter().all(|request| request["spec"]["number"] != number))
    })?;
    host.reopen(number)?;
    merge(host, number)?;
    check_held(fixture, "reopen", "rejected by bob")?;

    // The same user approves the same plan on a later pull request, which ends the hold before the merge.
    push(host, "main", &[resource("reopen", "db")])?;
    settle(fixture, "reopen")?;
    let (path, _) = resource("reopen", "db");
    let (later, head) = propose(host, "reopen-later", &[(&path, None)])?;
    fixture.wait_phase(later, &head, "reopen", "Planned")?;
    approve(bob, later)?;
    fixture
        .namespace
        .wait("reopen", "the hold has ended", |workspace| {
            workspace["status"]["holds"].is_null().then_some(())
        })?;
    host.close(later)
}

fn check_rename(fixture: &Fixture, bob: &User<'_>) -> Result<()> {
    let number = reject_deletion(fixture, bob, "rename")?;
    let spec = json!({"approval": {"policy": "Auto"}, "state": {"secretSuffix": "rename"}});
    fixture.create_workspace("renamed", "stacks/rename", spec)?;
    fixture.namespace.kubectl(&["delete", "workspace", "rename"])?;
    wait_current(fixture, &["renamed"])?;
    merge(&fixture.host, number)?;
    check_held(fixture, "renamed", "rejected by bob")
}

/// The suspended Workspace fetches none of the commits in between.
fn check_revert(fixture: &Fixture, bob: &User<'_>) -> Result<()> {
    let host = &fixture.host;
    let edit = |spec: Value| fixture.namespace.patch("revert", &json!({"spec": spec}));
    let merge_approved = |object: &str| {
        let number = propose_deletion(fixture, "revert", object)?;
        approve(bob, number)?;
        edit(json!({"suspend": true}))?;
        fixture.namespace.wait_reason("revert", "Suspended")?;
        merge(host, number)?;
        fixture.wait_request(number, "it is merged", |status| status["state"] == "Merged")
    };
    edit(json!({"approval": {"policy": "Manual"}}))?;
    merge_approved("a")?;
    for text in ["one", "two"] {
        push(host, "main", &[("README.md", text)])?;
    }
    edit(json!({"suspend": false}))?;
    let workspace = settle(fixture, "revert")?;
    ensure!(
        !has_object(&workspace, "a"),
        "unrelated commits ended the approval"
    );

    merge_approved("db")?;
    let file = resource("revert", "db");
    push(host, "main", std::slice::from_ref(&file))?;
    host.commit("main", "main", &[(&file.0, None)])?;
    edit(json!({"suspend": false}))?;
    check_held(fixture, "revert", "reverted after the merge")
}

fn check_other_target(fixture: &Fixture) -> Result<()> {
    let (host, namespace) = (&fixture.host, &fixture.namespace);
    push(host, "staging", &[("staging.md", "staging")])?;
    let source = json!({"source": {"git": {"ref": {"branch": "staging"}}}, "approval": {"policy": "Auto"}});
    fixture.create_workspace("staging", "stacks/prod", source)?;
    namespace.wait_reason("staging", "Applied")?;
    host.protect("main", &fixture.status_context())?;
    let head = host.commit("promotion", "main", &[(&resource("prod", "db").0, None)])?;
    let number = host.open_pull_request(&NewPullRequest {
        base: "staging",
        ..NewPullRequest::new("promotion")
    })?;
    fixture.wait_phase(number, &head, "staging", "Planned")?;
    fixture.wait_status(&head, StatusState::Success)?;

    patch_repository(fixture, json!({"suspend": true}), "False")?;
    host.retarget(number, "main")?;
    merge(host, number)?;
    let while_unknown = check_held(fixture, "prod", "The Repository is suspended");
    patch_repository(fixture, json!({"suspend": false}), "True")?;
    while_unknown?;
    namespace.wait("prod", "the deletion is held", |workspace| {
        (workspace["status"]["holds"][0]["reason"] == "DeletionNotPreviewed").then_some(())
    })?;
    fixture.apply_pending("prod")?;

    // The same steps need no approval if the deletion is also previewed for its final target.
    let head = host.commit("ordinary", "main", &[(&resource("prod", "a").0, None)])?;
    let number = host.open_pull_request(&NewPullRequest {
        base: "staging",
        ..NewPullRequest::new("ordinary")
    })?;
    fixture.wait_phase(number, &head, "staging", "Planned")?;
    fixture.wait_status(&head, StatusState::Success)?;
    host.retarget(number, "main")?;
    fixture.wait_phase(number, &head, "prod", "Planned")?;
    merge(host, number)?;
    ensure!(
        !has_object(&settle(fixture, "prod")?, "a"),
        "a previewed deletion is held"
    );
    Ok(())
}
