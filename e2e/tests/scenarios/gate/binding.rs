//! An approval binds every provider input except the contents of Secrets, and no requirement can be sidestepped.

use anyhow::Result;
use serde_json::{Value, json};

use crate::{
    kiln::NAME,
    workspaces::unattended::{Unattended, pot, pots, ready},
};

const EPHEMERAL: &str = "variable \"token\" {\n  ephemeral = true\n  default = \"\"\n}\n";

fn closed_window() -> Value {
    json!([{"name": "day", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}])
}

fn digest(workspace: &Value) -> Value {
    workspace["status"]["plan"]["digest"].clone()
}

fn put_data(app: &Unattended, kind: &str, name: &str, value: &str) -> Result<()> {
    let field = if kind == "Secret" { "stringData" } else { "data" };
    let object = json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, field: {"a": value, "b": value}});
    app.namespace().apply(&object.to_string())
}

// Guards: guarantee an-apply-matches-its-review, guarantee an-approval-survives-a-rotation
#[test]
fn an_approval_binds_each_provider_input_and_survives_rotations() -> Result<()> {
    let app = Unattended::start("bound", &pots("a"), json!({"approval": {"policy": "Manual"}}))?;
    for (kind, name) in [("Secret", "one"), ("Secret", "two"), ("ConfigMap", "map")] {
        put_data(&app, kind, name, "equal-contents")?;
    }
    let mut digests = vec![digest(&app.push(&(pots("a b") + EPHEMERAL))?)];
    let credentials = app.namespace().workspace(NAME)?["spec"]["env"].take();
    let secret = |name: &str, key: &str| json!({"valueFrom": {"secretKeyRef": {"name": name, "key": key}}});
    let sources = [
        json!({"value": "first"}),
        json!({"value": "second"}),
        json!({"valueFrom": {"configMapKeyRef": {"name": "map", "key": "a"}}}),
        secret("one", "a"),
        secret("one", "b"),
        secret("two", "b"),
    ];
    for (field, name) in [
        ("env", "SETTING"),
        ("variables", "token"),
        ("credentialFiles", "file"),
    ] {
        for source in &sources[if field == "credentialFiles" { 2 } else { 0 }..] {
            let mut entries = credentials
                .as_array()
                .filter(|_| field == "env")
                .cloned()
                .unwrap_or_default();
            let mut entry = source.clone();
            entry["name"] = json!(name);
            entries.push(entry);
            let changed = digest(&app.edit(json!({field: entries}))?);
            assert!(!digests.contains(&changed), "{field}: {source}");
            digests.push(changed);
        }
    }

    // The Secrets rotate while the approved plan waits for its window.
    app.edit(json!({"applyWindows": closed_window()}))?;
    app.decide("bob", "approve")?;
    let before = app.namespace().workspace(NAME)?["status"]["inputs"]["digest"].take();
    put_data(&app, "Secret", "two", "rotated-contents")?;
    let rotated = app.settled(|status| status["inputs"]["digest"] != before)?;
    for workspace in [rotated, app.rotate("")?] {
        assert_eq!(ready(&workspace), "AwaitingWindow");
        assert_eq!(Some(&digest(&workspace)), digests.last());
    }
    assert_eq!(ready(&app.edit(json!({"applyWindows": null}))?), "Applied");
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    Ok(())
}

#[test]
fn the_requester_of_a_taint_cannot_approve_the_replacement_alone() -> Result<()> {
    let app = Unattended::start("requester", &pots("a"), json!({}))?;
    app.team.grant("admin", "approver")?;
    let require = json!({"excludeAuthor": true});
    let rule = json!({"name": "review", "effect": "RequireApproval", "expression": "plan.deletes > 0", "require": require});
    app.team.set_policy(json!({"rules": [rule]}))?;
    app.operate("taint", "kiln_pot.a")?;
    // The state has the requester too, in case the operator stops before it writes the status.
    let forget = r#"--patch={"status": {"requesters": null}}"#;
    app.namespace().kubectl(&[
        "patch",
        "workspace",
        NAME,
        "--subresource=status",
        "--type=merge",
        forget,
    ])?;
    app.settled(|status| status["requesters"] == json!(["admin"]))?;
    // The spec's author is unknown, so the requester may give the extra approval, but not the one that the rule requires.
    app.decide("admin", "approve")?;
    app.settled(|status| status["obstacles"][0]["approvals"]["present"] == 1)?;
    assert_eq!(app.objects()?, "pot-a-1");
    app.decide("bob", "approve")?;
    let workspace = app.namespace().wait_reason(NAME, "Applied")?;
    assert_eq!(
        (app.objects()?, &workspace["status"]["requesters"]),
        ("pot-a-2".to_owned(), &Value::Null)
    );
    Ok(())
}

#[test]
fn a_deny_rule_sees_a_missing_object_that_is_dropped() -> Result<()> {
    let app = Unattended::start("dropping", &pots("a b"), json!({}))?;
    let rule = json!({"name": "keep", "effect": "Deny", "changes": {"actions": ["delete", "forget"]}});
    app.team.set_policy(json!({"rules": [rule]}))?;
    app.namespace().world.break_pot("pot-a-1")?;
    for mode in ["Observe", "Destroy"] {
        let workspace = app.edit(json!({"mode": mode, "plan": {"targets": ["kiln_pot.a"]}}))?;
        assert_eq!(ready(&workspace), "PolicyDenied", "{mode}");
    }
    assert_eq!(
        ready(&app.edit(json!({"mode": "Manage", "plan": {"targets": null}}))?),
        "Applied"
    );
    Ok(())
}

#[test]
fn a_binary_key_matters_only_if_its_variable_is_declared() -> Result<()> {
    let app = Unattended::start("binary", &pots("a"), json!({}))?;
    let secret = json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mixed"}, "data": {"keystore": "/v7/"}});
    app.namespace().apply(&secret.to_string())?;
    let workspace = app.edit(json!({"variablesFrom": [{"kind": "Secret", "name": "mixed"}]}))?;
    assert_eq!(ready(&workspace), "NoChanges");
    let workspace = app.push(&(pots("a") + "variable \"keystore\" {}\n"))?;
    assert!(
        ashlar_e2e::message(&workspace, "Ready").contains("is not valid UTF-8"),
        "{workspace:#}"
    );
    Ok(())
}

// Guards: guarantee an-approval-survives-a-rotation
#[test]
fn an_interrupted_apply_keeps_its_approval_after_a_rotation_but_not_under_another_account() -> Result<()> {
    let app = Unattended::start_with(
        "continuing",
        &["identity.serviceAccounts=optional"],
        &pots("a"),
        // A run that times out before it reaches the blocked call is retried.
        json!({"approval": {"policy": "Manual"}, "timeout": "10s"}),
    )?;
    let namespace = app.namespace();
    namespace.world.block("create", "b")?;
    app.push(&(pots("a b") + &pot("c", "glaze = kiln_pot.b.id")))?;
    let digest = namespace.pending(NAME, "")?;
    app.team
        .user("bob")
        .plugin(&format!("approve {NAME} --digest {digest} --yes"))?;
    namespace.world.wait_blocked("create", "b")?;
    app.team.set_policy(json!({"freeze": true}))?;
    namespace.wait_reason(NAME, "Stopping")?;
    namespace.world.release()?;
    namespace.wait_reason(NAME, "Frozen")?;
    app.rotate("")?;
    namespace.wait_reason(NAME, "Frozen")?;
    assert_eq!(app.objects()?, "pot-a-1 pot-b-1");
    assert_eq!(
        namespace.workspace(NAME)?["status"]["approval"]["state"],
        "Approved"
    );

    namespace.kubectl(&["create", "serviceaccount", "other"])?;
    namespace.kubectl(&[
        "annotate",
        "serviceaccount",
        "other",
        "ashlar.dev/allow-workspaces=true",
    ])?;
    namespace.kubectl(&[
        "create",
        "rolebinding",
        "other",
        "--clusterrole=cluster-admin",
        &format!("--serviceaccount={}:other", namespace.name),
    ])?;
    app.edit(json!({"serviceAccountName": "other"}))?;
    app.team.set_policy(json!({}))?;
    namespace.wait_reason(NAME, "AwaitingApproval").map(drop)
}
