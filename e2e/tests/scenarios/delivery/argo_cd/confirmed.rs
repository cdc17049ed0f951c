//! Under `approvals.confirmDestroys`, the moves that look like a removal destroy nothing.

use anyhow::Result;
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest};
use crate::delivery::flux_lifecycle::tenant::is_unconfirmed;

/// Waits until the rule has stopped the destroy of `net`, and runs the handover that the status names.
fn hand_over(case: &Case) -> Result<()> {
    case.wait_deleted("net", "awaits its confirmation", is_unconfirmed)?;
    case.follow_advice("net", "kubectl ashlar handover")
}

/// Prunes `net`, which `deliver` brings back only after the operator's delay.
fn prune_before(case: &Case, deliver: impl FnOnce(&Application, &Manifest) -> Result<()>) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let old = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;
    old.push(&[])?;
    hand_over(case)?;
    deliver(&old, &net)?;
    case.wait_reason("net", "NoChanges")?;
    case.expect_unchanged(&before)
}

pub(super) fn later_commit(case: &Case) -> Result<()> {
    prune_before(case, |old, net| old.push(&[net]))
}

pub(super) fn new_owner(case: &Case) -> Result<()> {
    prune_before(case, |_, net| {
        Application::create(case, "new", json!({}), &[net]).map(drop)
    })
}

pub(super) fn failing_owner(case: &Case) -> Result<()> {
    let new = Application::create(case, "new", json!({}), &[])?;
    new.remove_source()?;
    prune_before(case, |_, net| new.push(&[net]))
}

pub(super) fn other_cluster_name(case: &Case) -> Result<()> {
    let by_name = json!({"spec": {"destination": {"server": null, "name": "in-cluster"}}});
    let new = Application::create(case, "new", by_name, &[])?;
    prune_before(case, |_, net| new.push(&[net]))
}

/// Creates another namespace, and returns a `Manual` copy of `net` in it, which creates no duplicate.
fn elsewhere(case: &Case, net: &Manifest, mut metadata: Value) -> Result<Manifest> {
    let namespace = format!("{}-2", case.namespace);
    case.installation
        .api
        .post("/api/v1/namespaces", &json!({"metadata": {"name": namespace}}))?;
    metadata["namespace"] = json!(namespace);
    Ok(net.manual().patched(json!({"metadata": metadata})))
}

pub(super) fn other_namespace_and_name(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    infra.push(&[&elsewhere(case, &net, json!({"name": "network"}))?])?;
    hand_over(case)?;
    case.expect_pots(&["pot-net-1"])
}

pub(super) fn other_namespace_first(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let old = Application::deploy(case, &[&net])?;
    let new = Application::create(case, "new", json!({}), &[&elsewhere(case, &net, json!({}))?])?;
    new.wait_phase("Succeeded")?;
    old.push(&[])?;
    hand_over(case)?;
    case.expect_pots(&["pot-net-1"])
}

pub(super) fn forced_sync(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;
    let before = case.snapshot()?;
    infra.sync("--force --replace")?;
    hand_over(case)?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn approved_prune(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;
    infra.push(&[])?;
    case.approve("net")?;
    case.wait_gone("net")?;
    case.expect_pots(&[])
}

pub(super) fn declared_destroy(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    infra.push(&[&net.with_spec(json!({"mode": "Destroy"}))])?;
    case.wait_reason("net", "Destroyed")?;
    infra.push(&[])?;
    case.wait_gone("net")?;
    case.expect_pots(&[])
}
