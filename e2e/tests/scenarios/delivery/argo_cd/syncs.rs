//! Ordinary syncs: health, waves, the resource tree, self-heal, server-side apply and rollback.

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use serde_json::json;

use super::support::{Application, Case, Manifest, items, manual_sync, sync_options};

/// Fails if a new comparison finds a difference, even one that self-heal has removed since.
pub(super) fn expect_no_difference(application: &Application) -> Result<()> {
    let before = application.get()?["status"].take();
    application.refresh()?;
    let after = application.get()?["status"].take();
    ensure!(
        after["sync"]["status"] == "Synced"
            && after["operationState"]["startedAt"] == before["operationState"]["startedAt"],
        "Application {} differs from Git after its sync",
        application.name
    );
    Ok(())
}

pub(super) fn health_follows_the_workspace(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;

    let invalid = json!({"source": {"inline": {"files": {"invalid.tf": "resource {"}}}});
    infra.push(&[&net.with_spec(invalid)])?;
    let message = infra.wait_health("net", "Degraded")?;
    ensure!(
        message.starts_with("InvalidConfiguration"),
        "the health message is {message:?}"
    );

    infra.push(&[&net.with_glaze_from(json!({"secretKeyRef": {"name": "absent", "key": "glaze"}}))])?;
    case.wait_reason("net", "InputMissing")?;
    infra.refresh()?;
    infra.wait_synced("Progressing")?;

    infra.push(&[&net.with_glaze("red").manual()])?;
    infra.wait_synced("Suspended")?;
    infra.push(&[&net.with_glaze("red")])?;
    infra.wait_ready()?;
    case.wait_glaze("net", "red")
}

pub(super) fn waves_pass_outputs(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").manual();
    let source = json!({"configMapKeyRef": {"name": "net", "key": "id"}});
    let app = Manifest::workspace(case, "app")
        .with_glaze_from(source)
        .in_wave(1);
    let infra = Application::create(case, "infra", json!({}), &[&net, &app])?;
    infra.wait_health("net", "Suspended")?;
    ensure!(
        case.workspace("app").is_err(),
        "wave 1 has started before wave 0 is Healthy"
    );

    case.approve("net")?;
    infra.wait_ready()?;
    case.wait_glaze("app", "pot-net-1")
}

pub(super) fn created_objects_are_not_tracked(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;
    let before = case.snapshot()?;
    for kind in ["Secret", "ConfigMap", "Plan", "Run"] {
        eventually(
            &format!("the resource tree shows a {kind} below the Workspace"),
            || {
                Ok(infra.tree()?.iter().any(|node| {
                    let mut parents = items(&node["parentRefs"]).iter();
                    node["kind"] == kind && parents.any(|parent| parent["kind"] == "Workspace")
                }))
            },
        )?;
    }
    expect_no_difference(&infra)?;
    let resources = infra.get()?["status"]["resources"].take();
    ensure!(
        items(&resources).len() == 1,
        "Argo CD tracks more than the Workspace: {resources}"
    );

    infra.sync("--prune")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn self_heal_reverts_an_edit(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").with_spec(json!({"interval": "1h"}));
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;

    case.patch("net", &json!({"spec": {"interval": "2h"}}))?;
    case.wait("net", "has its interval again", |workspace| {
        workspace["spec"]["interval"] == "1h"
    })?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn server_side_apply_and_diff(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let mut patch = sync_options("ServerSideApply=true");
    patch["metadata"] = json!({"annotations": {"argocd.argoproj.io/compare-options": "ServerSideDiff=true"}});
    let infra = Application::deploy_with(case, patch, &[&net])?;
    expect_no_difference(&infra)?;

    infra.push(&[&net.with_glaze("red")])?;
    case.wait_glaze("net", "red")?;
    infra.wait_ready()?;
    let workspace = case.workspace("net")?;
    let mut entries = items(&workspace["metadata"]["managedFields"]).iter();
    ensure!(
        entries.any(|entry| entry["manager"] == "argocd-controller" && entry["operation"] == "Apply"),
        "the sync was not a server-side apply"
    );
    expect_no_difference(&infra)
}

pub(super) fn rollback(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy_with(case, manual_sync(), &[&net.with_glaze("blue")])?;
    infra.push(&[&net.with_glaze("red")])?;
    infra.sync("")?;
    case.wait_glaze("net", "red")?;
    infra.wait_ready()?;

    case.run(&format!("argocd app rollback {}", infra.name))?;
    case.wait_glaze("net", "blue")?;
    case.expect_pots(&["pot-net-1"])
}
