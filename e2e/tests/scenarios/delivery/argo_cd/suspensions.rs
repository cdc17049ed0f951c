//! A sync does not end a suspension by the plugin or the action. A user does.

use anyhow::{Result, ensure};
use ashlar_e2e::message;
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest, items, ready_reason, sync_options};

const REASON: &str = "maintenance";

fn suspend(case: &Case) -> Result<()> {
    case.run(&format!("kubectl ashlar suspend net --reason {REASON}"))
        .map(drop)
}

/// Waits until a Workspace with this glaze and this `spec.suspend` says that it is suspended, and why.
fn wait_suspended(case: &Case, name: &str, glaze: &str, field: bool) -> Result<Value> {
    let what = format!("is suspended for {REASON}, with the glaze {glaze} and spec.suspend {field}");
    case.wait(name, &what, |workspace| {
        let spec = &workspace["spec"];
        spec["variables"][0]["value"] == glaze
            && spec["suspend"] == field
            && ready_reason(workspace).as_deref() == Some("Suspended")
            && message(workspace, "Ready").contains(REASON)
    })
}

fn resume_as_advised(case: &Case, infra: &Application, name: &str) -> Result<()> {
    case.follow_advice(name, "kubectl ashlar resume")?;
    case.wait_glaze("net", "red")?;
    infra.wait_ready()
}

/// Suspends `net` by calling `suspend`, and commits a change that replaces the Workspace but must not be applied.
fn replace(case: &Case, suspend: impl FnOnce(&Application) -> Result<()>) -> Result<Application<'_>> {
    let net = Manifest::workspace(case, "net").with_glaze("blue");
    let infra = Application::deploy_with(case, sync_options("Replace=true"), &[&net])?;
    let before = case.snapshot()?;
    suspend(&infra)?;
    wait_suspended(case, "net", "blue", true)?;

    infra.push(&[&net.with_glaze("red")])?;
    let workspace = wait_suspended(case, "net", "red", true)?;
    let entries = items(&workspace["metadata"]["managedFields"]);
    ensure!(
        entries
            .iter()
            .any(|entry| entry["manager"] == "argocd-application-controller"),
        "the replacement does not have the field manager of Argo CD's image"
    );
    infra.wait_synced("Suspended")?;
    case.expect_unchanged(&before)?;
    Ok(infra)
}

pub(super) fn replace_after_the_plugin(case: &Case) -> Result<()> {
    let infra = replace(case, |_| suspend(case))?;
    resume_as_advised(case, &infra, "net")
}

/// The field that the operator has restored can be removed like any other.
pub(super) fn replace_after_the_action(case: &Case) -> Result<()> {
    let infra = replace(case, |infra| {
        infra.run_action("net", "suspend", &[("reason", REASON)])
    })?;
    case.run(r#"kubectl patch workspaces.ashlar.dev net --type=merge --patch='{"spec":{"suspend":null}}'"#)?;
    case.wait_glaze("net", "red")?;
    infra.wait_ready()
}

/// Suspends a Workspace whose manifest has `suspend: false`, and commits a change that must not be applied.
fn override_field(case: &Case, patch: Value) -> Result<Application<'_>> {
    let net = Manifest::workspace(case, "net").with_spec(json!({"suspend": false}));
    let infra = Application::deploy_with(case, patch, &[&net.with_glaze("blue")])?;
    let before = case.snapshot()?;
    suspend(case)?;
    wait_suspended(case, "net", "blue", false)?;

    infra.push(&[&net.with_glaze("red")])?;
    wait_suspended(case, "net", "red", false)?;
    infra.wait_synced("Suspended")?;
    case.expect_unchanged(&before)?;
    Ok(infra)
}

/// The suspension also outlasts the commit that removes `suspend: false`.
pub(super) fn self_heal(case: &Case) -> Result<()> {
    let infra = override_field(case, json!({}))?;
    let before = case.snapshot()?;
    infra.push(&[&Manifest::workspace(case, "net").with_glaze("red")])?;
    wait_suspended(case, "net", "red", true)?;
    infra.wait_synced("Suspended")?;
    case.expect_unchanged(&before)?;
    resume_as_advised(case, &infra, "net")
}

pub(super) fn server_side_self_heal(case: &Case) -> Result<()> {
    let infra = override_field(case, sync_options("ServerSideApply=true"))?;
    resume_as_advised(case, &infra, "net")
}

pub(super) fn set_and_removed_by_git(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;

    let changed = net.with_glaze("red");
    infra.push(&[&changed.with_spec(json!({"suspend": true}))])?;
    infra.wait_synced("Suspended")?;
    case.expect_unchanged(&before)?;
    infra.push(&[&changed])?;
    case.wait_glaze("net", "red")?;
    infra.wait_ready()
}

pub(super) fn rename(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;
    suspend(case)?;

    infra.push(&[&net.renamed("net2").with_glaze("red")])?;
    wait_suspended(case, "net2", "red", true)?;
    infra.wait_synced("Suspended")?;
    case.expect_unchanged(&before)?;
    resume_as_advised(case, &infra, "net2")
}
