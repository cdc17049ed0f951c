//! The states of a terminating namespace: reading a neighbor's, and moving those that are not in order.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use ashlar_e2e::{Bench, Operator, eventually};
use serde_json::{Value, json};

use super::{create, delete_namespace, protected, run, wait_namespace_gone};
use crate::kiln::PROVIDERS;

const READER: &str = r#"
data "terraform_remote_state" "neighbor" {
  for_each = toset(["destroyed", "retained"])
  backend  = "kubernetes"
  config   = { secret_suffix = each.key }
}
resource "kiln_pot" "a" {
  for_each = data.terraform_remote_state.neighbor
  name     = "uses-${each.value.outputs.id}"
}
"#;

#[test]
fn a_destroy_finishes_after_its_remote_states_were_moved_or_destroyed() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "remote")?;
    let _operator = Operator::start(&system, &[])?;
    for (name, policy) in [("destroyed", "Destroy"), ("retained", "Retain")] {
        create(&tenant, &system, name, json!({"deletionPolicy": policy}))?;
        tenant.wait_reason(name, "Applied")?;
    }
    let spec = json!({
        "source": {"inline": {"files": {"main.tf": format!("{PROVIDERS}{READER}")}}},
        "env": [{"name": "KILN_DIR", "value": system.world.path()}],
        "approval": {"policy": "Auto"},
        "deletionPolicy": "Destroy",
    });
    tenant.apply_workspace("reader", &spec)?;
    tenant.wait_reason("reader", "Applied")?;
    assert_eq!(system.world.pots()?.len(), 4);

    tenant.patch("reader", &json!({"spec": {"suspend": true}}))?;
    delete_namespace(&tenant)?;
    tenant.wait_gone("destroyed")?;
    tenant.wait_gone("retained")?;
    tenant.patch("reader", &json!({"spec": {"suspend": false}}))?;
    wait_namespace_gone(&tenant)?;
    assert_eq!(system.world.pots()?, ["pot-retained-1"]);
    Ok(())
}

#[test]
fn a_moved_state_keeps_the_dependents_of_its_former_owner() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "former")?;
    let _operator = Operator::start(&system, &[])?;
    create(&tenant, &system, "old", json!({"deletionPolicy": "Destroy"}))?;
    let dependent = json!({"deletionPolicy": "Destroy", "dependsOn": [{"name": "old"}]});
    create(&tenant, &system, "app", dependent)?;
    tenant.wait_reason("app", "Applied")?;
    tenant.patch("app", &json!({"spec": {"suspend": true}}))?;
    let mut spec = tenant.workspace("old")?["spec"].take();
    spec["state"] = json!({"secretSuffix": "old"});
    spec["outputs"] = Value::Null;
    tenant.apply_workspace("new", &spec)?;
    run(&tenant, "delete workspace old --wait=false")?;
    tenant.wait_reason("new", "NoChanges")?;

    delete_namespace(&tenant)?;
    eventually("the state is moved", || {
        Ok(tenant.get("secret", "tfstate-default-old")?.is_none())
    })?;
    tenant.patch("new", &json!({"spec": {"interval": "1h"}}))?;
    tenant.wait_reason("new", "DependentsExist")?;
    assert_eq!(system.world.pots()?, ["pot-app-1", "pot-old-1"]);
    tenant.patch("app", &json!({"spec": {"suspend": false}}))?;
    wait_namespace_gone(&tenant)?;
    assert!(system.world.pots()?.is_empty());
    Ok(())
}

/// Has a Secret for each part of the policy's selection, so the namespace remains if the operator selects less.
#[test]
fn every_secret_that_the_policy_holds_is_moved_or_deleted() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "held")?;
    let _operator = Operator::start(&system, &[])?;
    for name in ["app", "corrupt", "unowned"] {
        create(&tenant, &system, name, json!({}))?;
        tenant.wait_reason(name, "Applied")?;
    }
    run(&tenant, "delete workspace corrupt")?;
    run(
        &tenant,
        r#"patch secret tfstate-default-corrupt --patch={"stringData":{"tfstate":"garbage"}}"#,
    )?;
    tenant.patch("unowned", &json!({"spec": {"suspend": true}}))?;
    run(
        &tenant,
        "annotate secret tfstate-default-unowned ashlar.dev/workspace-",
    )?;

    let state = tenant
        .get("secret", "tfstate-default-app")?
        .context("the state is missing")?;
    let ours = json!({"app.kubernetes.io/managed-by": "ashlar"});
    for (name, labels) in [
        ("tfstate-default-app-backup", state["metadata"]["labels"].clone()),
        ("unlabelled", json!({"tfstate": "true"})),
        ("ashlar-journal-default-gone", ours.clone()),
        ("ashlar-chunk-gone", ours),
    ] {
        let metadata =
            json!({"name": name, "labels": labels, "annotations": state["metadata"]["annotations"]});
        let copy = json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": state["data"]});
        tenant.apply(&copy.to_string())?;
    }
    let corrupt = tenant
        .get("secret", "tfstate-default-corrupt")?
        .context("the state is missing")?;
    delete_namespace(&tenant)?;
    wait_namespace_gone(&tenant)?;

    let list: Value = serde_json::from_str(&run(&system, "get secrets --selector=tfstate --output=json")?)?;
    let mut moved = BTreeMap::new();
    for secret in list["items"].as_array().into_iter().flatten() {
        let annotations = &secret["metadata"]["annotations"];
        assert!(annotations["ashlar.dev/record"].is_string(), "{annotations}");
        let origin = annotations["ashlar.dev/moved-from"].as_str().unwrap_or_default();
        moved.insert(origin.replace(&format!("{}/", tenant.name), ""), &secret["data"]);
    }
    assert_eq!(
        Vec::from_iter(moved.keys()),
        [
            "tfstate-default-app",
            "tfstate-default-app-backup",
            "tfstate-default-corrupt",
            "tfstate-default-unowned",
            "unlabelled"
        ]
    );
    assert_eq!(moved["tfstate-default-corrupt"], &corrupt["data"]);
    assert_eq!(moved["tfstate-default-app-backup"], &state["data"]);
    eventually("the retained states have no Leases", || {
        Ok(run(&system, "get leases --selector=tfstate --output=name")?.is_empty())
    })
}
