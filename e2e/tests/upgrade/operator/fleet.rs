//! Recorded dependencies order a destroy, lost states and keys are recognized, and a retry adds no history entry.

use std::path::Path;

use anyhow::{Result, ensure};
use ashlar_e2e::{message, reason};
use serde_json::{Value, json};

use super::{Check, run, states::restore_from_backup};
use crate::{
    compare::ensure_contains,
    restore::restore,
    support::{Build, installation::Installation, interface::crd, text},
    upgrade::Upgrade,
};

const CHECKS: &[Check] = &[
    ("handover", check_handover),
    ("evidence of an earlier state", check_evidence),
    ("copy of the keys", check_key_copy),
    ("history entry", check_retry),
];

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;
    remove_other_copies(&upgrade)?;
    let _operator = cluster.start_operator()?;
    let failures = run(&upgrade, CHECKS);
    ensure!(failures.is_empty(), "{}", failures.join("\n\n"));
    Ok(())
}

/// Leaves the record as the only sign of a dependency, the annotation as that of a state, and the operator's copy as that of a key.
fn remove_other_copies(upgrade: &Upgrade) -> Result<()> {
    let cluster = upgrade.cluster;
    restore_from_backup(upgrade, "app")?;
    cluster.patch("app", &json!({"spec": {"dependsOn": null, "suspend": true}}))?;
    restore_from_backup(upgrade, "marked")?;
    cluster.kubectl(&[
        "delete",
        "secret",
        "tfstate-default-marked",
        "ashlar-journal-default-marked",
        "state-keys",
    ])?;
    let key = format!("--from-literal=second={}", "only-test".repeat(4));
    cluster.kubectl(&["create", "secret", "generic", "state-keys", &key])?;
    let state = json!({"encryption": {"activeKey": "second"}});
    cluster.patch("encrypted", &json!({"spec": {"state": state}}))
}

/// Waits until `Ready` has this reason, and checks a part of its message.
fn check_stopped(upgrade: &Upgrade, name: &str, expected: &str, part: &str) -> Result<()> {
    let workspace = upgrade.cluster.wait(name, expected, |workspace| {
        reason(workspace, "Ready").as_deref() == Some(expected)
    })?;
    let found = message(&workspace, "Ready");
    ensure!(found.contains(part), "{part:?} is not in {found:?}");
    Ok(())
}

pub(super) fn record_of(secret: &Value) -> Result<Value> {
    let annotation = &secret["metadata"]["annotations"]["ashlar.dev/record"];
    Ok(serde_json::from_str(text(annotation)?)?)
}

/// `network` has the state of `old`, on which `app` depended. It has never applied a plan, so its destroy needs the fallback plan.
fn check_handover(upgrade: &Upgrade) -> Result<()> {
    let (name, secret, cluster) = ("network", "tfstate-default-old", upgrade.cluster);
    upgrade.check_no_changes(name)?;
    let recorded = record_of(&upgrade.recorded("secrets", secret)?)?;
    assert_eq!(recorded["baseline"]["is_from_flux"], false);
    ensure_contains(&recorded, &record_of(&cluster.get("secret", secret)?)?, "record")?;

    let missing = json!([{"kind": "Secret", "name": "missing"}]);
    cluster.patch(name, &json!({"spec": {"variablesFrom": missing}}))?;
    cluster.kubectl(&["delete", "workspace", name, "--wait=false"])?;
    check_stopped(upgrade, name, "DependentsExist", "upgrade/app")?;
    cluster.patch("app", &json!({"spec": {"suspend": false}}))?;
    cluster.wait(name, "the Workspace is deleted", Value::is_null)?;
    // The operator deletes a state only when it is empty.
    assert_eq!(cluster.get("secret", secret)?, Value::Null);
    Ok(())
}

/// The current build must compute the recorded hashes of a name and of the settings.
fn check_evidence(upgrade: &Upgrade) -> Result<()> {
    check_stopped(upgrade, "marked", "StateElsewhere", "ashlar.dev/has-state")?;
    let source = upgrade.recorded("workspaces", "marked")?["spec"]["source"].take();
    upgrade.cluster.create(
        "Workspace",
        &json!({"name": "renamed"}),
        &json!({"source": source}),
    )?;
    check_stopped(
        upgrade,
        "renamed",
        "StateElsewhere",
        "upgrade/tfstate-default-retained",
    )
}

fn check_key_copy(upgrade: &Upgrade) -> Result<()> {
    let name = "encrypted";
    upgrade.cluster.wait(name, "the new key is in use", |workspace| {
        workspace["status"]["stateEncryptionKey"] == "second"
    })?;
    upgrade.check_no_changes(name)
}

/// The failed apply has created an object, so only the purpose of the newest entry shows that the next one is a retry.
fn check_retry(upgrade: &Upgrade) -> Result<()> {
    let name = "failing";
    let recorded = upgrade.recorded_status(name)?;
    let workspace = upgrade
        .cluster
        .wait(name, "the apply has failed again", |workspace| {
            let status = &workspace["status"];
            status["failures"].as_u64() > recorded["failures"].as_u64()
                && status["lastFailure"]["reason"] == "ApplyFailed"
        })?;
    assert_eq!(workspace["status"]["stateHistory"], recorded["stateHistory"]);
    Ok(())
}
