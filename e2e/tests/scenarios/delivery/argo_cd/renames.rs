//! A rename changes no resource and no output object, and its sync ends.

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use serde_json::json;

use super::support::{Application, Case, Manifest, is_terminating, messages, sync_options};

const PRUNE_LAST: &str = "PruneLast=true";

pub(super) fn across_waves(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app])?;
    let before = case.snapshot()?;

    // Argo CD prunes in reverse wave order, and does not create `app2` until `app` is gone.
    infra.push(&[&net.renamed("net2"), &app.renamed("app2").using("net2")])?;
    case.wait_reason("net2", "AwaitingHandover")?;
    infra.wait_running("deletion of ashlar.dev/Workspace/app")?;
    case.wait_still_desired("app")?;
    // Argo CD shows only "Pending deletion".
    eventually("an event names the handover", || {
        let events = case.installation.api.get(&case.collection("events"))?;
        Ok(events.to_string().contains("kubectl ashlar handover app"))
    })?;
    case.expect_unchanged(&before)?;

    case.hand_over("app")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn across_three_waves(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let web = Manifest::workspace(case, "web").using("app").in_wave(2);
    let infra = Application::deploy(case, &[&net, &app, &web])?;
    let before = case.snapshot()?;

    // Argo CD reverses the waves again after each deletion, so both `web` and `app` are pruned in the first wave.
    infra.push(&[
        &net.renamed("net2"),
        &app.renamed("app2").using("net2"),
        &web.renamed("web2").using("app2"),
    ])?;
    case.hand_over("web")?;
    case.hand_over("app")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

/// A Secret with a state key, which exists before the Workspaces. `seed` is one Base64 character.
fn key_secret(name: &str, seed: &str) -> Manifest {
    Manifest::secret(name, json!({"first": format!("{}A=", seed.repeat(42))})).in_wave(-1)
}

fn encrypted(workspace: &Manifest, secret: &str) -> Manifest {
    workspace
        .with_spec(json!({"state": {"encryption": {"secretRef": {"name": secret}, "activeKey": "first"}}}))
}

pub(super) fn encrypted_across_waves(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let (net, app, keys) = (
        encrypted(&net, "keys"),
        encrypted(&app, "keys"),
        key_secret("keys", "a"),
    );
    let infra = Application::deploy(case, &[&keys, &net, &app])?;
    let before = case.snapshot()?;

    infra.push(&[&keys, &net.renamed("net2"), &app.renamed("app2").using("net2")])?;
    case.hand_over("app")?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn with_the_wrong_key(case: &Case) -> Result<()> {
    let (net, keys) = (
        encrypted(&Manifest::workspace(case, "net"), "keys"),
        key_secret("keys", "a"),
    );
    let infra = Application::deploy_with(case, sync_options(PRUNE_LAST), &[&keys, &net])?;
    let before = case.snapshot()?;

    let successor = encrypted(&net.renamed("net2"), "wrong-keys");
    infra.push(&[&keys, &key_secret("wrong-keys", "b"), &successor])?;
    case.wait_reason("net2", "Unreadable")?;
    infra.refresh()?;
    infra.wait_health("net2", "Progressing")?;
    infra.wait_running("healthy state of ashlar.dev/Workspace/net2")?;
    ensure!(!is_terminating(&case.workspace("net")?), "net has been pruned");
    case.expect_unchanged(&before)
}

pub(super) fn in_one_wave(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let app = app.in_wave(0);
    let infra = Application::deploy(case, &[&net, &app])?;
    let before = case.snapshot()?;

    infra.push(&[&net.renamed("net2"), &app.renamed("app2").using("net2")])?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn with_prune_last(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy_with(case, sync_options(PRUNE_LAST), &[&net, &app])?;
    let before = case.snapshot()?;

    infra.push(&[&net.renamed("net2"), &app.renamed("app2").using("net2")])?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn of_a_dependency_with_prune_last(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let web = Manifest::workspace(case, "web").using("app").in_wave(2);
    let infra = Application::deploy_with(case, sync_options(PRUNE_LAST), &[&net, &app, &web])?;
    let before = case.snapshot()?;

    // Neither dependent can be ready before the prune, which waits for their health.
    infra.push(&[&net.renamed("net2"), &app.using("net2"), &web])?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn in_two_commits(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app])?;
    let before = case.snapshot()?;

    let successor = net.renamed("net2");
    infra.push(&[&net, &successor, &app])?;
    case.wait_reason("net2", "AwaitingHandover")?;
    infra.wait_synced("Healthy")?;
    infra.push(&[&successor, &app.using("net2")])?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn into_another_application(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy_with(case, sync_options(PRUNE_LAST), &[&net, &app])?;
    let before = case.snapshot()?;

    let other = Application::create(case, "other", json!({}), &[&net.renamed("net2")])?;
    case.wait_reason("net2", "AwaitingHandover")?;
    other.refresh()?;
    other.wait_synced("Progressing")?;
    infra.push(&[&app.using("net2")])?;
    infra.wait_ready()?;
    other.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn copied_suffix_is_not_healthy(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;

    let other = Application::create(case, "other", json!({}), &[&net.renamed("copy")])?;
    case.wait_reason("copy", "AwaitingHandover")?;
    other.refresh()?;
    other.wait_synced("Progressing")?;

    other.push(&[])?;
    infra.refresh()?;
    other.wait_ready()?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn to_a_plan_only_successor(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;

    let successor = net.renamed("net2");
    infra.push(&[&net, &successor.with_spec(json!({"mode": "PlanOnly"}))])?;
    let advice = messages(&case.wait_reason("net2", "AwaitingHandover")?);
    ensure!(
        advice.contains("spec.mode"),
        "no message names spec.mode: {advice}"
    );
    infra.refresh()?;
    infra.wait_synced("Progressing")?;

    infra.push(&[&net, &successor])?;
    infra.wait_synced("Healthy")?;
    infra.push(&[&successor])?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

pub(super) fn with_a_new_output_name(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy_with(case, sync_options(PRUNE_LAST), &[&net])?;

    // The consumer needs an object that the successor writes after the prune, which waits for the consumer.
    let successor = net
        .renamed("net2")
        .with_spec(json!({"outputs": {"configMapRef": {"name": "endpoint"}}}));
    let source = json!({"configMapKeyRef": {"name": "endpoint", "key": "id"}});
    let consumer = Manifest::workspace(case, "app")
        .with_glaze_from(source)
        .in_wave(1);
    infra.push(&[&successor, &consumer])?;
    case.wait_reason("app", "InputMissing")?;
    case.follow_advice("net2", "kubectl delete")?;
    infra.wait_ready()?;
    case.wait_glaze("app", "pot-net-1")?;
    case.expect_pots(&["pot-app-1", "pot-net-1"])
}

pub(super) fn with_a_rejected_manifest(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let without_retries = json!({"spec": {"syncPolicy": {"retry": {"limit": 0}}}});
    let infra = Application::deploy_with(case, without_retries, &[&net])?;
    let before = case.snapshot()?;

    let successor = net.renamed("net2");
    infra.push(&[&successor.with_spec(json!({"interval": "ten minutes"}))])?;
    infra.wait_phase("Failed")?;
    case.wait_still_desired("net")?;
    infra.push(&[&successor])?;
    infra.wait_ready()?;
    case.expect_unchanged(&before)
}

/// The successor of a sibling is evidence, although `app` really is removed.
pub(super) fn with_a_removal(case: &Case) -> Result<()> {
    let (net, app) = Manifest::net_and_app(case);
    let infra = Application::deploy(case, &[&net, &app])?;

    infra.push(&[&net.renamed("net2")])?;
    case.wait_still_desired("app")?;
    case.expect_pots(&["pot-app-1", "pot-net-1"])?;
    case.approve("app")?;
    infra.wait_ready()?;
    case.expect_pots(&["pot-net-1"])
}

pub(super) fn evidence_outlasts_the_application(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net");
    let infra = Application::deploy(case, &[&net])?;
    let before = case.snapshot()?;

    infra.push(&[&net.renamed("net2").in_wave(1)])?;
    case.wait_still_desired("net")?;
    infra.remove_source()?;
    case.plan_destroy_again("net")?;
    case.wait_still_desired("net")?;

    infra.delete("--cascade=false")?;
    infra.wait_gone()?;
    case.plan_destroy_again("net")?;
    case.hand_over("net")?;
    case.expect_unchanged(&before)
}
