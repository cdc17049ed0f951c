//! The chart value `approvals.confirmDestroys`. The scenarios in `delivery` test it with the GitOps tools.

use anyhow::{Result, ensure};
use ashlar_e2e::message;
use serde_json::{Value, json};

use crate::team::{APP, Team};

/// A spec with this number of resources, under `Auto`.
fn spec(count: u32) -> Value {
    let module = format!("resource \"terraform_data\" \"a\" {{ count = {count} }}");
    json!({
        "source": {"inline": {"files": {"main.tf": module}}},
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
    })
}

/// Deletes the Workspace, and waits until the rule stops its destroy.
fn delete(team: &Team, applies: usize) -> Result<Value> {
    team.namespace
        .kubectl(&["delete", "workspace", APP, "--wait=false"])?;
    team.wait_held("confirm-destroys/undeclared matches", applies)
}

// Guards: guarantee an-undeclared-destroy-needs-approval
#[test]
fn only_an_undeclared_destroy_needs_approval() -> Result<()> {
    let team = Team::new("confirm", &["approvals.confirmDestroys=true"])?;
    let namespace = &team.namespace;
    for (applies, count) in [(1, 3), (2, 2)] {
        namespace.apply_workspace(APP, &spec(count))?;
        team.wait_applied(applies)?;
    }

    let held = delete(&team, 2)?;
    let handover = format!("`kubectl ashlar handover {APP} -n {}`", namespace.name);
    ensure!(message(&held, "Ready").contains(&handover), "{held:#}");
    team.user("author").plugin(&format!("handover {APP}"))?;
    namespace.wait_gone(APP)?;
    namespace.apply_workspace(APP, &spec(2))?;
    namespace.wait_reason(APP, "NoChanges")?;

    // The mode declares the destroy of one resource, and the deletion would also destroy the other.
    let targeted = json!({"mode": "Destroy", "plan": {"targets": ["terraform_data.a[1]"]}});
    namespace.patch(APP, &json!({"spec": targeted}))?;
    namespace.wait_reason(APP, "Destroyed")?;
    let held = delete(&team, team.applies()?.len())?;
    ensure!(held["status"]["state"]["resourceCount"] == 1, "{held:#}");
    team.user("bob")
        .approve(held["status"]["plan"]["digest"].as_str().unwrap_or_default())?;
    namespace.wait_gone(APP)
}
