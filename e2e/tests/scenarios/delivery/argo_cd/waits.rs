//! If a sync and a Workspace wait for each other, the Workspace names the way out, and the sync then ends.

use anyhow::Result;
use ashlar_e2e::message;
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest, command, ready_reason, sync_options};

/// Terminates the sync and starts the next one, with the commands that a Workspace names.
fn sync_as_advised(case: &Case, infra: &Application, workspace: &str) -> Result<()> {
    let advice = case.wait_advice(workspace, "argocd app terminate-op")?;
    infra.terminate_as_advised(&advice)?;
    infra.start_sync(command(&advice, "argocd app sync")?)?;
    infra.wait_phase("Succeeded")
}

/// One commit adds `vpc`, makes `app` use it, and removes `net`.
fn replace_dependency(case: &Case, patch: Value) -> Result<Application<'_>> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy_with(case, patch, &[&net, &app])?;
    infra.push(&[&Manifest::workspace(case, "vpc"), &app.using("vpc")])?;
    Ok(infra)
}

pub(super) fn replaced_dependency(case: &Case) -> Result<()> {
    let infra = replace_dependency(case, json!({}))?;
    infra.wait_running("deletion of ashlar.dev/Workspace/net")?;
    case.wait_reason("net", "DependentsExist")?;

    sync_as_advised(case, &infra, "net")?;
    case.wait_glaze("app", "pot-vpc-1")?;
    case.wait_ready("app")?;
    infra.sync("--prune")?;
    infra.wait_ready()?;
    case.expect_pots(&["pot-app-1", "pot-vpc-1"])
}

pub(super) fn replaced_dependency_with_prune_last(case: &Case) -> Result<()> {
    let infra = replace_dependency(case, sync_options("PruneLast=true"))?;
    infra.wait_ready()?;
    case.wait_glaze("app", "pot-vpc-1")?;
    case.expect_pots(&["pot-app-1", "pot-vpc-1"])
}

/// Moves `net` into a later wave than its dependent, so that Argo CD deletes it first.
fn invert_waves(case: &Case) -> Result<Application<'_>> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app])?;
    infra.push(&[&net.in_wave(2), &app])?;
    infra.wait_ready()?;
    Ok(infra)
}

pub(super) fn cascade_with_inverted_waves(case: &Case) -> Result<()> {
    let infra = invert_waves(case)?;
    infra.delete("")?;
    case.wait_reason("net", "DependentsExist")?;
    case.follow_advice("net", "kubectl delete")?;
    infra.wait_gone()?;
    case.expect_pots(&[])
}

pub(super) fn prune_with_inverted_waves(case: &Case) -> Result<()> {
    let infra = invert_waves(case)?;
    infra.push(&[])?;
    case.wait_reason("net", "DependentsExist")?;
    case.follow_advice("net", "kubectl delete")?;
    infra.wait_ready()?;
    case.expect_pots(&[])
}

/// Deploys `app` in wave 0 and what it needs in wave 1.
fn deploy_in_the_wrong_order(case: &Case, app: &Manifest, needed: &Manifest) -> Result<()> {
    let infra = Application::create(case, "infra", json!({}), &[&app.in_wave(0), &needed.in_wave(1)])?;
    infra.wait_running("healthy state of ashlar.dev/Workspace/app")?;
    sync_as_advised(case, &infra, "app")?;
    infra.sync("")?;
    infra.wait_ready()
}

pub(super) fn input_in_a_later_wave(case: &Case) -> Result<()> {
    let source = json!({"secretKeyRef": {"name": "db", "key": "glaze"}});
    let app = Manifest::workspace(case, "app").with_glaze_from(source);
    deploy_in_the_wrong_order(case, &app, &Manifest::secret("db", json!({"glaze": "celadon"})))?;
    case.wait_glaze("app", "celadon")
}

pub(super) fn dependency_in_a_later_wave(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    deploy_in_the_wrong_order(case, &app, &net)?;
    case.wait_glaze("app", "pot-net-1")
}

/// The running sync would not apply a committed approval, neither of an apply nor of a destroy.
pub(super) fn approval(case: &Case) -> Result<()> {
    let wait_for_advice = || {
        case.wait("net", "says that the sync waits for the approval", |workspace| {
            ready_reason(workspace).as_deref() == Some("AwaitingApproval")
                && message(workspace, "Ready").contains("sync")
        })
    };
    let (net, later) = (Manifest::workspace(case, "net").manual(), Manifest::later_wave());
    let infra = Application::create(case, "infra", json!({}), &[&net, &later])?;
    wait_for_advice()?;
    infra.wait_health("net", "Suspended")?;
    infra.run_action("net", "approve", &[("digest", &case.wait_digest("net")?)])?;
    infra.wait_ready()?;

    infra.push(&[&later])?;
    infra.wait_running("deletion of ashlar.dev/Workspace/net")?;
    wait_for_advice()?;
    case.approve("net")?;
    infra.wait_ready()?;
    case.expect_pots(&[])
}
