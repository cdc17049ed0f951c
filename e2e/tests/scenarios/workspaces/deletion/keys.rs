//! The operator's copy of a state's keys, when the state is moved or deleted.

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, eventually, message};
use ashlar_testkit::process;
use serde_json::json;

use super::{create, delete_namespace, protected, run, wait_namespace_gone};

/// The names of the Secrets that hold keys of states.
fn key_secrets(namespace: &Namespace) -> Result<Vec<String>> {
    let names = run(namespace, "get secrets --output=name")?;
    Ok(Vec::from_iter(
        names
            .lines()
            .filter(|name| name.contains("-keys-"))
            .map(str::to_owned),
    ))
}

// Guards: guarantee a-state-stays-readable
#[test]
fn a_moved_state_stays_readable_if_its_key_was_deleted_earlier() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "keyless")?;
    let operator = Operator::start(&system, &[])?;
    for name in ["encrypted", "encrypted-left"] {
        create(&tenant, &system, name, json!({}))?;
        tenant.wait_reason(name, "Applied")?;
    }
    run(&tenant, "delete workspace encrypted")?;
    run(&tenant, "delete workspace encrypted-left")?;
    run(&tenant, "delete secret encrypted")?;
    let replacement = json!({"stringData": {"key": "x".repeat(32)}});
    run(
        &tenant,
        &format!("patch secret encrypted-left --patch={replacement}"),
    )?;

    operator.stop()?;
    delete_namespace(&tenant)?;
    assert_eq!(key_secrets(&tenant)?.len(), 2);
    let _operator = Operator::start(&system, &[])?;
    wait_namespace_gone(&tenant)?;

    let suffixes = run(
        &system,
        "get secrets --selector=tfstate --output=jsonpath={.items[*].metadata.labels.tfstateSecretSuffix}",
    )?;
    assert_eq!(suffixes.split_whitespace().count(), 2, "{suffixes}");
    for suffix in suffixes.split_whitespace() {
        let pull = ["state", "pull", "--namespace", &system.name, "--suffix", suffix];
        assert!(process::output(system.bench.cli().args(pull))?.contains("pot-encrypted"));
        run(
            &system,
            &format!("delete secrets --selector tfstateSecretSuffix={suffix}"),
        )?;
    }
    assert_eq!(key_secrets(&system)?, Vec::<String>::new());
    Ok(())
}

#[test]
fn a_destroy_continues_with_the_moved_copy_and_deletes_it() -> Result<()> {
    let (tenant, system) = protected(&Bench::open()?, "copied")?;
    let _operator = Operator::start(&system, &[])?;
    create(
        &tenant,
        &system,
        "encrypted",
        json!({"deletionPolicy": "Destroy"}),
    )?;
    tenant.wait_reason("encrypted", "Applied")?;
    run(&tenant, r#"patch secret encrypted --patch={"data":{"key":null}}"#)?;
    tenant.patch("encrypted", &json!({"spec": {"deletionProtection": true}}))?;
    tenant.wait("encrypted", "the key is missing", |workspace| {
        message(workspace, "Ready").contains("has no key").then_some(())
    })?;

    delete_namespace(&tenant)?;
    eventually("the original copy is gone", || {
        Ok(key_secrets(&tenant)?.is_empty())
    })?;
    tenant.patch("encrypted", &json!({"spec": {"deletionProtection": false}}))?;
    wait_namespace_gone(&tenant)?;
    assert!(system.world.pots()?.is_empty());
    assert_eq!(key_secrets(&system)?, Vec::<String>::new());
    Ok(())
}

#[test]
fn the_labels_of_a_retained_state_select_its_copy() -> Result<()> {
    let namespace = Namespace::new(&Bench::open()?, "selected")?;
    let _operator = Operator::start(&namespace, &[])?;
    create(&namespace, &namespace, "encrypted", json!({}))?;
    namespace.wait_reason("encrypted", "Applied")?;
    run(&namespace, "delete workspace encrypted")?;
    assert_eq!(key_secrets(&namespace)?.len(), 1);
    run(
        &namespace,
        "delete secrets --selector tfstateWorkspace=default,tfstateSecretSuffix=encrypted",
    )?;
    assert_eq!(namespace.get("secret", "tfstate-default-encrypted")?, None);
    assert_eq!(key_secrets(&namespace)?, Vec::<String>::new());
    Ok(())
}
