//! The ways to approve a plan of a Workspace that Argo CD manages. Self-heal and pruning undo none of them.

use anyhow::{Context, Result, ensure};
use serde_json::json;

use super::support::{Application, Case, Manifest};

pub(super) fn by_action_plugin_and_commit(case: &Case) -> Result<()> {
    let net = Manifest::workspace(case, "net").manual();
    let infra = Application::create(case, "infra", json!({}), &[&net])?;
    let first = case.wait_digest("net")?;
    let health = infra.wait_health("net", "Suspended")?;
    ensure!(
        health.contains(&first),
        "the health message lacks the digest: {health}"
    );
    let enabled = infra.enabled_actions("net")?;
    ensure!(
        enabled == ["approve", "reconcile", "suspend"],
        "the enabled actions are {enabled:?}"
    );
    infra.run_action("net", "approve", &[("digest", &first)])?;
    case.wait_glaze("net", "plain")?;
    infra.wait_ready()?;

    infra.push(&[&net.with_glaze("red")])?;
    case.wait_digest("net")?;
    let error = infra.run_action("net", "approve", &[("digest", &first)]).err();
    let error = error.context("the action has approved an earlier plan")?;
    ensure!(
        error
            .to_string()
            .contains("is not the digest of the current plan"),
        "{error}"
    );
    case.approve("net")?;
    case.wait_glaze("net", "red")?;
    infra.wait_ready()?;

    let changed = net.with_glaze("blue");
    infra.push(&[&changed])?;
    let approval = json!({"approval": {"approvedPlan": case.wait_digest("net")?}});
    infra.push(&[&changed.with_spec(approval)])?;
    case.wait_glaze("net", "blue")?;
    infra.wait_ready()
}

/// The manifest of a pruned Workspace cannot have `approvedPlan`.
pub(super) fn destroy_by_committed_approval(case: &Case) -> Result<()> {
    let infra = Application::deploy_approved(case, "net", &Manifest::workspace(case, "net").manual())?;
    infra.push(&[])?;
    let digest = case.wait_digest("net")?;
    case.expect_pots(&["pot-net-1"])?;

    infra.push(&[&Manifest(json!({
        "apiVersion": "ashlar.dev/v1alpha1",
        "kind": "PlanApproval",
        "metadata": {"name": "destroy-net"},
        "spec": {
            "workspace": "net",
            "digest": digest,
            "approver": "system:serviceaccount:argocd:argocd-application-controller",
        },
    }))])?;
    case.wait_gone("net")?;
    infra.wait_ready()?;
    case.expect_pots(&[])
}
