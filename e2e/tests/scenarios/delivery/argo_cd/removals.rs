//! An ordinary removal destroys without a user, a doubtful one asks, and outputs last as long as the resources.

use anyhow::{Result, ensure};
use serde_json::json;

use super::support::{Application, Case, Manifest, items, manual_sync, ready_reason};

fn expect_both_destroyed(case: &Case) -> Result<()> {
    case.expect_pots(&[])?;
    let order = case.destroyed()?;
    ensure!(
        order == ["app", "net"],
        "the pots were destroyed in the order {order:?}"
    );
    case.wait_outputs_deleted("app")?;
    case.wait_outputs_deleted("net")
}

pub(super) fn prune(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app])?;
    case.snapshot()?;

    infra.push(&[])?;
    case.wait_gone("app")?;
    infra.wait_ready()?;
    expect_both_destroyed(case)
}

fn cascade(case: &Case, policy: &str) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app])?;
    case.snapshot()?;

    infra.delete(&format!("--propagation-policy={policy}"))?;
    case.wait_gone("app")?;
    infra.wait_gone()?;
    expect_both_destroyed(case)
}

pub(super) fn foreground_cascade(case: &Case) -> Result<()> {
    cascade(case, "foreground")
}

pub(super) fn background_cascade(case: &Case) -> Result<()> {
    cascade(case, "background")
}

pub(super) fn with_retain(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").with_spec(json!({"deletionPolicy": "Retain"}));
    let infra = Application::deploy(case, &[&net])?;
    case.snapshot()?;

    infra.push(&[])?;
    infra.wait_ready()?;
    case.wait_outputs_deleted("net")?;
    case.expect_pots(&["pot-net-1"])
}

/// Prunes `net`, and waits until the garbage collector has deleted its dependents and the destroy awaits approval.
fn prune_in_the_foreground(case: &Case, infra: &Application) -> Result<()> {
    infra.push(&[])?;
    case.wait_deleted(
        "net",
        "awaits approval after the garbage collection",
        |workspace| {
            let finalizers = items(&workspace["metadata"]["finalizers"]);
            ready_reason(workspace).as_deref() == Some("AwaitingApproval")
                && !finalizers.contains(&json!("foregroundDeletion"))
        },
    )
    .map(drop)
}

pub(super) fn outputs_outlast_a_manual_prune(case: &Case) -> Result<()> {
    let infra = Application::deploy_approved(case, "net", &Manifest::workspace(case, "net").manual())?;
    let before = case.snapshot()?;

    prune_in_the_foreground(case, &infra)?;
    case.expect_unchanged(&before)?;
    case.approve("net")?;
    infra.wait_ready()?;
    case.expect_pots(&[])?;
    case.wait_outputs_deleted("net")
}

pub(super) fn handover_without_a_successor(case: &Case) -> Result<()> {
    let infra = Application::deploy_approved(case, "net", &Manifest::workspace(case, "net").manual())?;
    let before = case.snapshot()?;

    prune_in_the_foreground(case, &infra)?;
    case.run("kubectl ashlar handover net")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)?;
    case.run("kubectl delete secret tfstate-default-net")?;
    case.wait_outputs_deleted("net")
}

/// The Application's status does not show which state the missing Workspace names.
pub(super) fn with_an_addition_in_a_later_wave(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;

    infra.push(&[&Manifest::workspace(case, "dns").in_wave(1)])?;
    case.wait_still_desired("net")?;
    case.approve("net")?;
    infra.wait_ready()?;
    case.expect_pots(&["pot-dns-1"])
}

/// The destroy waits for an Application that has not seen the commit, but needs no user.
pub(super) fn with_a_late_application(case: &Case) -> Result<()> {
    let other = Application::create(case, "other", json!({}), &[])?;
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;

    other.postpone_poll()?;
    infra.push(&[])?;
    case.wait_delayed_by("net", &other.name)?;
    case.expect_pots(&["pot-net-1"])?;
    other.refresh()?;
    infra.wait_ready()?;
    case.expect_pots(&[])
}

pub(super) fn by_kubectl(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;

    case.run("kubectl delete workspaces.ashlar.dev net --wait=false")?;
    case.wait_still_desired("net")?;
    case.expect_pots(&["pot-net-1"])?;
    case.approve("net")?;
    infra.wait_ready()?;
    case.expect_pots(&["pot-net-2"])
}

/// Git still has the Workspace that the rollback prunes.
pub(super) fn by_a_rollback(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy_with(case, manual_sync(), &[&net])?;
    infra.push(&[&net, &Manifest::workspace(case, "dns")])?;
    infra.sync("")?;
    infra.wait_ready()?;

    case.run(&format!("argocd app rollback {} --prune", infra.name))?;
    case.wait_still_desired("dns")?;
    case.expect_pots(&["pot-dns-1", "pot-net-1"])?;
    case.approve("dns")?;
    case.wait_gone("dns")?;
    case.expect_pots(&["pot-net-1"])
}

/// An Application that cannot compare its manifests lists every Workspace as one to prune.
pub(super) fn without_a_source(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;

    infra.remove_source()?;
    case.run("kubectl delete workspaces.ashlar.dev net --wait=false")?;
    case.wait_still_desired("net")?;
    case.expect_pots(&["pot-net-1"])?;
    case.approve("net")?;
    case.wait_gone("net")?;
    case.expect_pots(&[])
}
