//! The rejection of a preview outlasts its Workspace, and can be dismissed without one.

use anyhow::Result;
use ashlar_e2e::eventually;
use ashlar_testkit::git_hosts::DEFAULT_BRANCH;
use serde_json::json;

use super::{add_resource, merge, propose_resource, start_gitlab, wait_preview};
use crate::team::{APP, assert_fails};

#[test]
fn a_rejection_that_is_dismissed_without_its_workspace_holds_nothing_in_the_next_one() -> Result<()> {
    let fixture = start_gitlab("dismissal", &[])?;
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    let create = || fixture.create_workspace(APP, APP, json!({"approval": {"policy": "Auto"}}));
    add_resource(host, DEFAULT_BRANCH, "first")?;
    create()?;
    namespace.wait_reason(APP, "Applied")?;
    fixture.create_repository(json!({}))?;
    let [bob, carol] = [
        fixture.user("bob", "approver")?,
        fixture.user("carol", "approver")?,
    ];

    let (number, head) = propose_resource(host, "second")?;
    wait_preview(&fixture, number, &head)?;
    bob.plugin(&format!("reject {APP} --pull-request {number}"))?;
    namespace.wait(APP, "the changes are held", |workspace| {
        workspace["status"]["holds"].is_array().then_some(())
    })?;
    namespace.kubectl(&["delete", "workspace", APP, "--timeout=120s"])?;

    assert_fails(
        carol.plugin("dismiss other --yes"),
        "no rejected preview names it",
    );
    let printed = carol.plugin(&format!("dismiss {APP} --yes"))?;
    assert!(printed.contains("create terraform_data.second"), "{printed}");
    merge(host, number)?;
    create()?;
    assert_eq!(
        namespace.wait_reason(APP, "Applied")?["status"]["state"]["resourceCount"],
        2
    );
    eventually("the rejection is deleted", || {
        let decisions = fixture.list("planapprovals")?;
        Ok(decisions
            .iter()
            .all(|object| object["spec"]["decision"] != "Reject"))
    })
}
