//! The inputs of a Workspace can be deleted, rotated or revoked in any order.

use anyhow::Result;
use ashlar_e2e::message;
use serde_json::{Value, json};

use crate::{
    fleet::{Fleet, module, uses},
    workspaces::unattended::pot,
};

fn from_secret(name: &str) -> Value {
    json!({"name": name, "valueFrom": {"secretKeyRef": {"name": "cloud", "key": name}}})
}

fn encrypted(policy: &str, key: &str) -> Value {
    json!({"deletionPolicy": policy, "state": {"encryption": {"secretRef": {"name": "keys"}, "activeKey": key}}})
}

// Guards: guarantee a-state-stays-readable
#[test]
fn a_deleted_key_loses_neither_a_destroy_nor_a_retained_state() -> Result<()> {
    let fleet = Fleet::start("keyless", &[])?;
    fleet.put_secret("keys", &json!({"a": "a".repeat(32)}))?;
    for (name, policy) in [("destroyed", "Destroy"), ("retained", "Retain")] {
        fleet.create(name, &module(name, false), encrypted(policy, "a"))?;
    }
    fleet.kubectl("delete secret keys")?;
    for name in ["destroyed", "retained"] {
        fleet.namespace.wait_reason(name, "Unreadable")?;
        fleet.remove(name)?;
    }
    assert_eq!(fleet.calls("delete", "key")?, "destroyed");

    fleet.put_secret("keys", &json!({"b": "b".repeat(32)}))?;
    fleet.write("retained", &module("retained", false), encrypted("Destroy", "b"))?;
    assert_eq!(
        fleet.namespace.wait_reason("retained", "NoChanges")?["status"]["stateEncryptionKey"],
        "b"
    );
    fleet.remove("retained")?;
    assert_eq!(
        (
            fleet.objects()?,
            fleet.kubectl("get secrets --selector=ashlar.dev/plans-of --output=name")?
        ),
        Default::default()
    );
    Ok(())
}

#[test]
fn a_destroy_from_the_last_applied_plan_uses_current_credentials_and_protection() -> Result<()> {
    let fleet = Fleet::start("fallback", &[])?;
    let namespace = &fleet.namespace;
    fleet.create("net", &module("net", false), json!({"deletionPolicy": "Retain"}))?;
    fleet.put_secret("cloud", &json!({"token": "first"}))?;
    let text = |is_protected: bool| {
        let arguments = format!("glaze = var.id\n  lifecycle {{ prevent_destroy = {is_protected} }}");
        format!(
            "variable \"id\" {{}}\nvariable \"token\" {{}}\nprovider \"kiln\" {{ region = var.token }}\n{}",
            pot("app", &arguments)
        )
    };
    let spec = json!({"variables": [uses("net")["variables"][0], from_secret("token")]});
    fleet.create("app", &text(true), spec.clone())?;
    fleet.write("app", &text(false), spec)?;
    namespace.wait_reason("app", "NoChanges")?;
    fleet.remove("net")?;
    namespace.wait_reason("app", "DependencyNotReady")?;
    fleet.put_secret("cloud", &json!({"token": "second"}))?;
    fleet.remove("app")?;
    assert_eq!(fleet.calls("delete", "region")?, "second");
    Ok(())
}

#[test]
fn only_a_real_prevent_destroy_stops_the_destroy_of_a_broken_configuration() -> Result<()> {
    let fleet = Fleet::start("broken", &[])?;
    let broken = |name: &str, arguments: &str| format!("{}resource {{\n", pot(name, arguments));
    for (name, arguments) in [
        ("free", "# prevent_destroy = true"),
        ("kept", "lifecycle { prevent_destroy = true }"),
    ] {
        fleet.create(name, &pot(name, ""), json!({}))?;
        fleet.write(name, &broken(name, arguments), json!({}))?;
        fleet.kubectl(&format!("delete workspace {name} --wait=false"))?;
    }
    fleet.namespace.wait_gone("free")?;
    fleet.namespace.wait_reason("kept", "InvalidConfiguration")?;
    assert_eq!(fleet.calls("delete", "key")?, "free");
    Ok(())
}

#[test]
fn a_destroy_outlasts_its_service_account_but_cannot_borrow_another() -> Result<()> {
    let fleet = Fleet::start("revoked", &["identity.serviceAccounts=optional"])?;
    let namespace = &fleet.namespace;
    fleet.put_secret("cloud", &json!({"KILN_DIR": namespace.world.path()}))?;
    fleet.kubectl("create serviceaccount infra")?;
    fleet.kubectl("annotate serviceaccount infra ashlar.dev/allow-workspaces=true")?;
    let names = ["unbound", "deleted", "borrowing"];
    for name in names {
        let spec =
            json!({"serviceAccountName": "infra", "env": [from_secret("KILN_DIR")], "retryInterval": "1h"});
        fleet.write(name, &module(name, false), spec)?;
        assert!(message(&namespace.wait_reason(name, "Unreadable")?, "Ready").contains("forbidden"));
    }
    // The first retries do not wait for `retryInterval`.
    fleet.kubectl("create role infra --verb=get --resource=secrets")?;
    fleet.kubectl(&format!(
        "create rolebinding infra --role=infra --serviceaccount={}:infra",
        namespace.name
    ))?;
    for name in names {
        namespace.wait_reason(name, "Applied")?;
    }

    fleet.kubectl("delete rolebinding/infra role/infra")?;
    fleet.remove("unbound")?;
    fleet.kubectl("delete serviceaccount/infra secret/cloud")?;
    fleet.remove("deleted")?;
    fleet.edit("borrowing", json!({"serviceAccountName": "other"}))?;
    fleet.kubectl("delete workspace borrowing --wait=false")?;
    let failed = namespace.wait_reason("borrowing", "PlanFailed")?;
    let command = format!("`kubectl create serviceaccount other -n {} && ", namespace.name);
    assert!(message(&failed, "Ready").contains(&command), "{failed:#}");
    assert_eq!(fleet.calls("delete", "key")?, "unbound deleted");
    Ok(())
}

#[test]
fn a_committed_plan_approval_approves_the_destroy_of_a_pruned_workspace() -> Result<()> {
    let fleet = Fleet::start("pruned", &[])?;
    fleet.create("app", &module("app", false), json!({}))?;
    fleet.edit("app", json!({"approval": {"policy": "Manual"}}))?;
    fleet.kubectl("delete workspace app --wait=false")?;
    let digest = fleet.namespace.pending("app", "")?;
    std::thread::sleep(crate::team::ACTIVATION_DELAY);
    let approver = fleet.kubectl("auth whoami -o=jsonpath={.status.userInfo.username}")?;
    let spec = json!({"workspace": "app", "digest": digest, "approver": approver.trim()});
    let approval = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanApproval", "metadata": {"name": "destroy"}, "spec": spec});
    fleet.namespace.apply(&approval.to_string())?;
    fleet.namespace.wait_gone("app")?;
    assert_eq!(fleet.objects()?, "");
    Ok(())
}

#[test]
fn a_destroy_outlasts_its_key_in_a_shared_secret() -> Result<()> {
    let fleet = Fleet::start("shared", &[])?;
    fleet.put_secret("cloud", &json!({"TOKEN": "first", "OTHER": "second"}))?;
    fleet.create("app", &module("app", false), json!({}))?;
    let patch = json!([{"op": "add", "path": "/spec/env/-", "value": from_secret("TOKEN")}]);
    fleet.kubectl(&format!("patch workspace app --type=json --patch={patch}"))?;
    fleet.namespace.wait_reason("app", "NoChanges")?;
    fleet.kubectl(r#"patch secret cloud --patch={"data":{"TOKEN":null}}"#)?;
    fleet.namespace.wait_reason("app", "InputMissing")?;
    fleet.remove("app")?;
    assert_eq!(fleet.objects()?, "");
    Ok(())
}
