//! The cases and steps that must have the same result under Flux and Helm.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use ashlar_e2e::{condition, eventually, message, reason};
use serde_json::json;

use super::tenant::{APP, Outputs, Tenant, items};

/// The operator waits 30 seconds from `deletionTimestamp`, which is rounded down to a second.
const SHORTEST_DELAY: Duration = Duration::from_secs(29);
const SUSPENSION_REASON: &str = "maintenance";

/// A Kustomization or a Helm release.
pub(crate) trait Owner {
    fn name(&self) -> &str;

    /// The namespace of its objects.
    fn tenant(&self) -> &Tenant;

    /// Returns once these manifests are applied, even if they have not changed, and the previous ones are deleted.
    fn deploy(&self, manifests: &[&str]) -> Result<()>;
}

/// Joins manifests, and adds a ConfigMap so that an owner always has an object.
pub(crate) fn join_manifests(owner: &str, manifests: &[&str]) -> String {
    let settings = format!("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {owner}\n");
    [&[settings.as_str()], manifests].concat().join("---\n")
}

/// Deploys the Workspace, and waits until it is applied.
pub(crate) fn create(owner: &dyn Owner) -> Result<Outputs> {
    owner.deploy(&[&owner.tenant().app()?])?;
    owner.tenant().wait_created()
}

/// After `remove`, the resources are destroyed without an approval, but not before evidence had time to arrive.
pub(crate) fn removal(owner: &dyn Owner, remove: impl FnOnce() -> Result<()>) -> Result<()> {
    create(owner)?;
    let start = Instant::now();
    remove()?;
    owner.tenant().wait_destroyed()?;
    let elapsed = start.elapsed();
    ensure!(
        elapsed >= SHORTEST_DELAY,
        "the destroy ended after only {elapsed:?}"
    );
    Ok(())
}

/// After `remove`, a Workspace with the policy `Manual` keeps its outputs until its destroy is approved.
pub(crate) fn manual_removal(owner: &dyn Owner, remove: impl FnOnce() -> Result<()>) -> Result<()> {
    let tenant = owner.tenant();
    let namespace = &tenant.namespace;
    owner.deploy(&[&tenant.manifest(APP, "red", json!({"approval": {"policy": "Manual"}}))?])?;
    let first = namespace.pending(APP, "")?;
    namespace.approve(APP, &first)?;
    let outputs = tenant.wait_created()?;
    remove()?;
    namespace.wait(APP, "the garbage collector has finished", |workspace| {
        let mut finalizers = items(&workspace["metadata"]["finalizers"]);
        finalizers.all(|name| name != "foregroundDeletion").then_some(())
    })?;
    let destroy = namespace.pending(APP, &first)?;
    tenant.ensure_kept(&outputs)?;
    namespace.approve(APP, &destroy)?;
    tenant.wait_destroyed()
}

/// A rename passes the state and the outputs to the new Workspace, without a command or an approval.
pub(crate) fn rename(owner: &dyn Owner) -> Result<()> {
    let (tenant, outputs) = (owner.tenant(), create(owner)?);
    owner.deploy(&[&tenant.manifest("renamed", "red", json!({"state": {"secretSuffix": APP}}))?])?;
    tenant.namespace.wait_gone(APP)?;
    tenant.namespace.wait_reason("renamed", "NoChanges")?;
    tenant.ensure_kept(&outputs)
}

/// Removes the Workspace, and restores its manifest with `restore` before it is destroyed.
pub(crate) fn revert(owner: &dyn Owner, restore: impl FnOnce() -> Result<()>) -> Result<()> {
    owner.tenant().delay_destroy(|| {
        owner.deploy(&[])?;
        ensure!(owner.tenant().is_deleted()?, "the Workspace was not deleted");
        restore()
    })
}

/// Follows the advice of a deleted Workspace that `owner` still desires. The next deployment continues with the state.
pub(crate) fn hand_over(owner: &dyn Owner, outputs: &Outputs) -> Result<()> {
    let tenant = owner.tenant();
    tenant.wait_still_desired(owner.name())?;
    tenant.run(&tenant.wait_command("kubectl ashlar handover")?)?;
    tenant.namespace.wait_gone(APP)?;
    tenant.ensure_kept(outputs)?;
    owner.deploy(&[&tenant.app()?])?;
    tenant.namespace.wait_reason(APP, "NoChanges")?;
    tenant.ensure_kept(outputs)
}

/// Runs the handover that the status names. The Workspace that exists after `deliver` continues with the state.
pub(crate) fn continue_after_handover(
    tenant: &Tenant,
    outputs: &Outputs,
    deliver: impl FnOnce() -> Result<()>,
) -> Result<()> {
    tenant.ensure_kept(outputs)?;
    tenant.run(&tenant.wait_command("kubectl ashlar handover")?)?;
    deliver()?;
    eventually("a new Workspace has found no changes", || {
        let workspace = tenant
            .namespace
            .get("workspaces.ashlar.dev", APP)?
            .unwrap_or_default();
        Ok(reason(&workspace, "Ready").as_deref() == Some("NoChanges"))
    })?;
    tenant.ensure_kept(outputs)
}

/// `remove` also deletes the ServiceAccount whose token the destroy needs. The command in the status restores it.
pub(crate) fn removal_with_account(owner: &dyn Owner, remove: impl FnOnce() -> Result<()>) -> Result<()> {
    let tenant = owner.tenant();
    let onboarded = tenant.run(&format!("kubectl ashlar onboard {}", tenant.namespace.name))?;
    let token = json!({"name": "token", "env": "TOKEN", "serviceAccountToken": {"audience": "cloud"}});
    let spec = json!({"serviceAccountName": "terraform", "credentialFiles": [token], "outputs": null});
    owner.deploy(&[
        onboarded.trim_start_matches("---\n"),
        &tenant.manifest(APP, "red", spec)?,
    ])?;
    tenant.wait_glaze("red")?;
    remove()?;
    tenant.run(&tenant.wait_command("kubectl create serviceaccount")?)?;
    tenant.wait_destroyed()
}

/// A suspension outlasts deployments of a manifest without `suspend`.
pub(crate) fn suspension(owner: &dyn Owner) -> Result<()> {
    let tenant = owner.tenant();
    create(owner)?;
    suspend(tenant, "red")?;
    for glaze in ["red", "blue"] {
        owner.deploy(&[&tenant.manifest(APP, glaze, json!({}))?])?;
        wait_suspended(tenant, true, "red")?;
    }
    resume(tenant, "blue")
}

/// A suspension outlasts deployments of `suspend: false`, and the removal of that line.
pub(crate) fn overridden_suspension(owner: &dyn Owner) -> Result<()> {
    let tenant = owner.tenant();
    let deploy = |glaze: &str| owner.deploy(&[&tenant.manifest(APP, glaze, json!({"suspend": false}))?]);
    deploy("red")?;
    tenant.wait_created()?;
    suspend(tenant, "red")?;
    for glaze in ["red", "blue"] {
        deploy(glaze)?;
        wait_suspended(tenant, false, "red")?;
    }
    resume(tenant, "blue")?;
    deploy("green")?;
    tenant.wait_glaze("green")?;

    suspend(tenant, "green")?;
    deploy("green")?;
    wait_suspended(tenant, false, "green")?;
    owner.deploy(&[&tenant.manifest(APP, "black", json!({}))?])?;
    wait_suspended(tenant, true, "green")?;
    resume(tenant, "black")
}

fn suspend(tenant: &Tenant, glaze: &str) -> Result<()> {
    let namespace = &tenant.namespace.name;
    tenant.run(&format!(
        "kubectl ashlar suspend {APP} -n {namespace} --reason {SUSPENSION_REASON}"
    ))?;
    wait_suspended(tenant, true, glaze)
}

/// Waits until the current generation is suspended with this `spec.suspend`, and checks that the pot still has this glaze.
fn wait_suspended(tenant: &Tenant, field: bool, glaze: &str) -> Result<()> {
    let what = format!("the Workspace is suspended for {SUSPENSION_REASON}, and spec.suspend is {field}");
    tenant.namespace.wait(APP, &what, |workspace| {
        let current_reason = condition(workspace, "Ready").and(reason(workspace, "Ready"))?;
        let is_explained = message(workspace, "Ready").contains(SUSPENSION_REASON);
        (current_reason == "Suspended" && is_explained && workspace["spec"]["suspend"] == field).then_some(())
    })?;
    let found = tenant.glaze()?;
    ensure!(
        found == glaze,
        "the glaze {found} was applied during the suspension"
    );
    Ok(())
}

/// Resumes with the command in the status, and waits until the glaze that was deployed meanwhile is applied.
fn resume(tenant: &Tenant, glaze: &str) -> Result<()> {
    tenant.run(&tenant.wait_command("kubectl ashlar resume")?)?;
    tenant.wait_glaze(glaze)
}
