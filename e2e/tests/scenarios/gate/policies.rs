//! PlanPolicies, `AutoWhen` and windows, with real plans.

use anyhow::Result;
use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use crate::team::{APP, Team, assert_fails};

fn deny_port_22() -> Value {
    let changes = json!({"types": ["terraform_data"], "actions": ["create", "update"]});
    json!({"name": "ssh", "effect": "Deny", "changes": changes, "expression": "change.after.input.port == 22"})
}

// Guards: guarantee every-apply-passes-the-gate
#[test]
fn a_workspace_cannot_escape_a_policy() -> Result<()> {
    let team = Team::new("escape", &[])?;
    let (namespace, author) = (&team.namespace, team.user("author"));
    team.set_policy(json!({"rules": [deny_port_22(), {"name": "keep", "effect": "Deny", "changes": {"actions": ["delete"]}}]}))?;
    let auto = json!({"approval": {"policy": "Auto"}, "deletionPolicy": "Destroy", "history": {"plans": 0}});
    author.write("{ port = 443 }", auto.clone())?;
    team.wait_applied(1)?;

    author.write("{ port = sensitive(22) }", auto.clone())?;
    team.wait_held("change.after.input.port is masked as sensitive", 1)?;
    author.write("{ port = timestamp() == \"\" ? 21 : 22 }", auto.clone())?;
    team.wait_held("change.after.input.port is known only after apply", 1)?;
    author.write("{ port = 22 }", auto)?;
    let workspace = team.wait_held("ssh matches terraform_data.rule", 1)?;
    let digest = workspace["status"]["plan"]["digest"].as_str().unwrap_or_default();
    assert_fails(team.user("bob").approve(digest), "cannot be approved");
    team.user("bob")
        .create_approval(json!({"workspace": APP, "digest": digest, "approver": "bob"}))?;
    for patch in [
        json!({"spec": {"approval": {"policy": "Manual", "approvedPlan": digest}}}),
        json!({"spec": {"approval": {"policy": "AutoWhen", "autoWhen": ["true"]}}}),
        json!({"metadata": {"labels": {"kubernetes.io/metadata.name": "other"}}, "spec": {"approval": {"policy": "Auto"}}}),
    ] {
        author.patch(patch)?;
        team.wait_held("The plan is denied", 1)?;
    }
    assert_fails(
        author.kubectl(&format!("label namespace {} a=b", namespace.name), ""),
        "forbidden",
    );
    assert_fails(
        author.kubectl(&format!("delete planpolicy {}", namespace.name), ""),
        "forbidden",
    );

    author.kubectl("delete workspace app --wait=false", "")?;
    let workspace = team.wait_held("keep matches terraform_data.rule", 1)?;
    assert_eq!(workspace["status"]["plan"]["cause"], "Deletion");
    namespace.kubectl(&["delete", "planpolicy", &namespace.name])?;
    namespace.wait_gone(APP)
}

// Guards: guarantee every-apply-passes-the-gate
#[test]
fn an_approved_plan_waits_for_the_end_of_a_freeze_and_a_window() -> Result<()> {
    let team = Team::new("later", &[])?;
    let selector = json!({"matchExpressions": [{"key": "a", "operator": "in", "values": ["b"]}]});
    let invalid = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": "invalid"}, "spec": {"namespaceSelector": selector}});
    assert_fails(
        team.namespace
            .bench
            .kubectl_with(&["create", "--dry-run=server", "-f-"], &invalid.to_string()),
        "needs the operator In",
    );
    team.set_policy(json!({"freeze": true}))?;
    team.user("author").write("{ port = 22 }", json!({}))?;
    let digest = team.namespace.pending(APP, "")?;
    team.user("bob").approve(&digest)?;
    team.wait_held("has frozen applies", 0)?;

    // The window ends by itself, and the approval is still valid.
    let start = Timestamp::now() - SignedDuration::from_mins(2);
    let duration = format!("{}s", 130 + start.as_second() % 60);
    let window = json!({"name": "w", "kind": "Deny", "schedule": start.strftime("%M %H * * *").to_string(), "duration": duration});
    team.set_policy(json!({"applyWindows": [window], "rules": [{"name": "note", "effect": "Warn"}]}))?;
    let run = team.wait_applied(1)?;
    assert_eq!(run["spec"]["digest"], digest);
    let started: Timestamp = serde_json::from_value(run["status"]["startedAt"].clone())?;
    assert!(started.as_second() >= start.as_second() + 130, "{run}");
    assert!(
        team.namespace
            .kubectl(&["events", "--types=Warning"])?
            .contains("PolicyWarning")
    );
    Ok(())
}

#[test]
fn auto_when_applies_safe_plans_and_holds_the_rest() -> Result<()> {
    let team = Team::new("when", &[])?;
    let author = team.user("author");
    assert_fails(
        author.write("1", json!({"approval": {"policy": "AutoWhen"}})),
        "needs at least one expression",
    );
    let mut spec = json!({"approval": {"policy": "AutoWhen", "autoWhen": ["plan.deletes == 0"]}});
    author.write("1", spec.clone())?;
    assert_eq!(team.wait_applied(1)?["spec"]["approval"]["method"], "AutoWhen");
    spec["plan"] = json!({"replace": ["terraform_data.rule"]});
    author.write("1", spec)?;
    let workspace = team.wait_held("autoWhen[0] is false: plan.deletes == 0.", 1)?;
    assert_eq!(
        ashlar_e2e::reason(&workspace, "AwaitingApproval").as_deref(),
        Some("AutoRuleNotMet")
    );
    team.user("bob").kubectl("ashlar approve app", "yes\n")?;
    assert_eq!(
        team.wait_applied(2)?["spec"]["approval"]["method"],
        "PlanApproval"
    );
    Ok(())
}
