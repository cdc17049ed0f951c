//! A PullRequest whose status was written by someone other than the operator.

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, StandIn};
use serde_json::{Value, json};

use super::{
    add_resource, approve_preview, check_requests, create_app, patch_repository, propose_resource,
    start_gitlab, wait_message,
};
use crate::{
    pull_requests::fixture::{Fixture, REPOSITORY},
    team::APP,
};

const NOT_MERGED: &str = "whose merge the operator has not seen";

#[test]
fn a_forged_merge_approves_nothing_and_is_reverted() -> Result<()> {
    let fixture = start_gitlab("forged", &[])?;
    let namespace = &fixture.namespace;
    create_app(&fixture, json!({}))?;
    fixture.create_repository(json!({}))?;
    let (number, head) = propose_resource(&fixture.host, "added")?;
    let digest = approve_preview(&fixture, &fixture.user("bob", "approver")?, number, &head)?;

    forge_merge(&fixture, number, &head)?;
    let restored = wait_restored(&fixture, number)?;
    assert_eq!(restored["headCommit"], head);

    // A suspended Repository restores nothing, so the gate reads the forged status.
    patch_repository(&fixture, json!({"suspend": true}))?;
    let pushed = add_resource(&fixture.host, DEFAULT_BRANCH, "added")?;
    forge_merge(&fixture, number, &pushed)?;
    namespace.request(APP, "fetch")?;
    wait_message(namespace, NOT_MERGED)?;
    assert_eq!(namespace.pending(APP, "")?, digest);
    assert_eq!(fixture.list("pullrequests")?[0]["status"]["state"], "Merged");

    patch_repository(&fixture, json!({"suspend": false}))?;
    wait_restored(&fixture, number)?;
    let workspace = wait_message(namespace, NOT_MERGED)?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 1);
    check_requests(&fixture.host)
}

/// Marks the pull request as merged, with the administrator's permissions.
fn forge_merge(fixture: &Fixture<StandIn>, number: u64, commit: &str) -> Result<()> {
    let path = fixture.path(&format!("pullrequests/{REPOSITORY}-{number}/status"));
    let patch = json!({"status": {"state": "Merged", "mergeCommit": commit}});
    fixture.namespace.api().patch(&path, &patch)
}

fn wait_restored(fixture: &Fixture<StandIn>, number: u64) -> Result<Value> {
    fixture.wait_request(number, "the status is restored", |status| {
        status["state"] == "Open" && status["mergeCommit"].is_null()
    })
}
