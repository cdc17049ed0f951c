//! The actions of `examples/argocd`, in Argo CD's API server. An action changes only its own fields, or fails.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::support::{Application, Case, Manifest, items, manual_sync};

fn expect_enabled(infra: &Application, expected: &[&str]) -> Result<()> {
    let enabled = infra.enabled_actions("net")?;
    ensure!(
        enabled == expected,
        "expected the actions {expected:?}, but found {enabled:?}"
    );
    Ok(())
}

/// Runs the three actions that need no plan on the ready Workspace `net`, and checks that its spec is the same afterwards.
fn run_each(case: &Case, infra: &Application) -> Result<()> {
    let (original, before) = (case.wait_ready("net")?, case.snapshot()?);
    infra.wait_health("net", "Healthy")?;
    expect_enabled(infra, &["reconcile", "suspend"])?;

    infra.run_action("net", "suspend", &[])?;
    let suspended = case.wait_reason("net", "Suspended")?;
    let entries = items(&suspended["metadata"]["managedFields"]);
    ensure!(
        entries.iter().any(|entry| entry["manager"] == "argocd-server"),
        "the action does not have the field manager of Argo CD's image"
    );
    infra.wait_health("net", "Suspended")?;
    expect_enabled(infra, &["resume"])?;

    infra.run_action("net", "resume", &[])?;
    case.wait_ready("net")?;
    infra.run_action("net", "reconcile", &[])?;
    let workspace = case.wait("net", "has handled the request", |workspace| {
        let token = &workspace["metadata"]["annotations"]["ashlar.dev/requestedAt"];
        token.is_string() && workspace["status"]["lastHandledReconcileAt"] == *token
    })?;
    ensure!(
        workspace["spec"] == original["spec"],
        "the actions have changed the spec from {} to {}",
        original["spec"],
        workspace["spec"]
    );
    case.expect_unchanged(&before)
}

pub(super) fn suspend_resume_and_reconcile(case: &Case) -> Result<()> {
    let infra = Application::deploy(case, &[&Manifest::workspace(case, "net")])?;
    run_each(case, &infra)?;
    infra.wait_ready()
}

fn with_value(case: &Case, name: &str, value: Value) -> Manifest {
    Manifest::workspace(case, name).with_spec(json!({"variables": [{"name": "extra", "value": value}]}))
}

/// Self-heal would hide a change, so the Application syncs only once.
fn sync_once<'a>(case: &'a Case, manifests: &[&Manifest]) -> Result<Application<'a>> {
    let infra = Application::create(case, "infra", manual_sync(), manifests)?;
    infra.sync("")?;
    Ok(infra)
}

pub(super) fn other_variables_are_unchanged(case: &Case) -> Result<()> {
    let value = json!({"object": {}, "lists": [[]], "large": 9_007_199_254_740_993_u64});
    let infra = sync_once(case, &[&with_value(case, "net", value)])?;
    run_each(case, &infra)
}

/// Argo CD's conversion to Lua and back would turn the `{}` into `[]`, and drop the `null`.
pub(super) fn lossy_variables_are_rejected(case: &Case) -> Result<()> {
    let objects = with_value(case, "objects", json!([{}, {"a": 1}]));
    let infra = sync_once(case, &[&objects, &with_value(case, "nulls", json!([null, 1]))])?;
    for name in ["objects", "nulls"] {
        let original = case.wait_ready(name)?;
        infra.wait_health(name, "Healthy")?;
        let digest = original["status"]["plan"]["digest"].as_str().unwrap_or_default();
        for action in ["approve", "reconcile", "resume", "suspend"] {
            let error = infra.run_action(name, action, &[("digest", digest)]).err();
            let error = error.with_context(|| format!("the action {action} has run on {name}"))?;
            ensure!(
                error.to_string().contains("extra"),
                "the error does not name the variable: {error}"
            );
        }
        let spec = case.workspace(name)?["spec"].take();
        ensure!(
            spec == original["spec"],
            "an action has changed the spec to {spec}"
        );
    }
    case.expect_pots(&["pot-nulls-1", "pot-objects-1"])
}
