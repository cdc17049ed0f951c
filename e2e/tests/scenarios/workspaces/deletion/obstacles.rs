//! Destroys that would not finish in any namespace. They prevent the deletion of theirs.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator};
use serde_json::json;

use super::{
    MODULE, create, delete_namespace, protected, protection::wait_verdict, run, wait_namespace_gone,
};

#[test]
fn a_deny_rule_and_prevent_destroy_block_the_deletion_until_they_are_removed() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "denied")?;
    let _operator = Operator::start(&system, &[])?;
    create(&tenant, &system, "app", json!({"deletionPolicy": "Destroy"}))?;
    tenant.wait_reason("app", "Applied")?;

    let rule = json!({"name": "keep", "effect": "Deny", "changes": {"actions": ["delete"]}});
    let selector = json!({"matchLabels": {"kubernetes.io/metadata.name": tenant.name}});
    let policy = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": tenant.name},
        "spec": {"namespaceSelector": selector, "rules": [rule]},
    });
    tenant.apply(&policy.to_string())?;
    wait_verdict(&tenant, Some("Workspace app needs a change of policy"))?;
    run(&tenant, &format!("delete planpolicy {}", tenant.name))?;
    wait_verdict(&tenant, None)?;

    let guarded = MODULE.replace(
        "{ name = var.name }",
        "{\n  name = var.name\n  lifecycle { prevent_destroy = true }\n}",
    );
    for (module, rejection) in [
        (
            guarded.as_str(),
            Some("prevent_destroy to be removed from kiln_pot.a"),
        ),
        (MODULE, None),
    ] {
        let patch = json!({"data": {"main.tf": module}}).to_string();
        tenant.kubectl(&["patch", "configmap", "app", "--patch", &patch])?;
        wait_verdict(&tenant, rejection)?;
    }
    delete_namespace(&tenant)?;
    wait_namespace_gone(&tenant)?;
    assert!(system.world.pots()?.is_empty());
    Ok(())
}

#[test]
fn a_dependent_in_another_namespace_blocks_the_deletion() -> Result<()> {
    let bench = Bench::open()?;
    let tenant = Namespace::without_release(&bench, "producer")?;
    let consumer = Namespace::without_release(&bench, "consumer")?;
    let values = [
        format!("watchNamespaces={{{},{}}}", tenant.name, consumer.name),
        "protectNamespaces=true,jobs.mode=optional".to_owned(),
    ];
    let system = Namespace::with_values(&bench, "system", &values)?;
    let _operator = Operator::start(&system, &[])?;
    create(&tenant, &system, "net", json!({"deletionPolicy": "Destroy"}))?;
    tenant.wait_reason("net", "Applied")?;
    tenant.patch(
        "net",
        &json!({"spec": {"outputs": {"shareWith": [consumer.name]}}}),
    )?;
    let dependency = json!({"name": "net", "namespace": tenant.name});
    create(
        &consumer,
        &system,
        "app",
        json!({"deletionPolicy": "Destroy", "dependsOn": [dependency]}),
    )?;
    consumer.wait_reason("app", "Applied")?;

    let need = format!("Workspace net needs its dependent {}/app", consumer.name);
    wait_verdict(&tenant, Some(need.as_str()))?;

    // The dependent still has the former name.
    let spec = json!({"deletionPolicy": "Destroy", "state": {"secretSuffix": "net"}, "suspend": true});
    create(&tenant, &system, "net2", spec)?;
    let sharing = json!({"shareWith": [consumer.name]});
    let variables = json!([{"name": "name", "value": "net"}]);
    tenant.patch(
        "net2",
        &json!({"spec": {"outputs": sharing, "variables": variables, "suspend": false}}),
    )?;
    run(&tenant, "delete workspace net")?;
    tenant.wait_reason("net2", "NoChanges")?;
    wait_verdict(&tenant, Some(&need.replace("Workspace net", "Workspace net2")))?;
    delete_namespace(&consumer)?;
    wait_verdict(&tenant, None)?;
    delete_namespace(&tenant)?;
    wait_namespace_gone(&consumer)?;
    wait_namespace_gone(&tenant)?;
    assert!(system.world.pots()?.is_empty());
    Ok(())
}
