//! Under `approvals.confirmDestroys`, the moves with Flux and Helm that look like a removal destroy nothing.

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use serde_json::{Value, json};

use super::{
    Case,
    cases::{self, Owner},
    helm_release::HelmRelease,
    installation::remove_quota,
    repository::Repository,
    tenant::{APP, Outputs, Tenant},
};
use crate::delivery::helm_lifecycle::release::Release;

pub(super) const CASES: &[(&str, Case)] = &[
    ("other-git-repository", other_git_repository),
    ("other-flux-namespace", other_flux_namespace),
    ("pruned-namespace", pruned_namespace),
    ("release-name", |repository| {
        reinstall(repository, &json!({"releaseName": "other"}))
    }),
    ("storage-namespace", |repository| {
        remove_quota(&repository.tenant.namespace)?;
        reinstall(
            repository,
            &json!({"storageNamespace": repository.tenant.namespace.name}),
        )
    }),
    ("old-release-first", |repository| {
        let tenant = repository.tenant;
        after_upgrade(tenant, |_| {
            Release::new(tenant, "service").deploy(&[&tenant.app()?])
        })
    }),
    ("late-rollback", |repository| {
        after_upgrade(repository.tenant, |release| release.run("rollback", "1"))
    }),
    ("deleted-namespace", |repository| {
        deleted_namespace(repository.tenant)
    }),
    ("declared-destroy", declared_destroy),
];

/// Waits until the rule has stopped the destroy, and then completes the move.
fn complete(tenant: &Tenant, outputs: &Outputs, deliver: impl FnOnce() -> Result<()>) -> Result<()> {
    tenant.wait_unconfirmed()?;
    cases::continue_after_handover(tenant, outputs, deliver)
}

fn other_git_repository(repository: &Repository) -> Result<()> {
    let old = repository.add("old", json!({}))?;
    let new = repository.add_in(&repository.flux.name, "copy", "new", json!({}))?;
    let outputs = cases::create(&old)?;
    repository.fetch("copy")?;
    new.wait_applied()?;

    new.stage(&[&repository.tenant.app()?])?;
    old.deploy(&[])?;
    complete(repository.tenant, &outputs, || {
        repository.fetch("copy")?;
        new.wait_applied()
    })
}

fn other_flux_namespace(repository: &Repository) -> Result<()> {
    let tenant = repository.tenant;
    let old = repository.add("old", json!({}))?;
    let outputs = cases::create(&old)?;
    old.delete()?;
    complete(tenant, &outputs, || {
        let new = repository.add_in("default", tenant.case, "new", json!({}))?;
        new.deploy(&[&tenant.app()?])
    })
}

/// The API server rejects the prune of the Namespace, so the Kustomization fails until the commit is reverted.
fn pruned_namespace(repository: &Repository) -> Result<()> {
    let tenant = repository.tenant;
    let namespace = format!(
        "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {}\n",
        tenant.namespace.name
    );
    let main = repository.add("main", json!({}))?;
    main.deploy(&[&namespace, &tenant.app()?])?;
    let outputs = tenant.wait_created()?;
    wait_protected(tenant)?;

    main.stage(&[])?;
    repository.commit()?;
    tenant.wait_unconfirmed()?;
    main.deploy(&[&namespace, &tenant.app()?])?;
    complete(tenant, &outputs, || main.deploy(&[&namespace, &tenant.app()?]))
}

fn reinstall(repository: &Repository, edit: &Value) -> Result<()> {
    let release = HelmRelease::create(repository, json!({}))?;
    let outputs = cases::create(&release)?;
    release.edit(edit)?;
    complete(repository.tenant, &outputs, || release.wait_released())
}

/// An upgrade removes the Workspace, and `restore` brings it back after the operator's delay.
fn after_upgrade(tenant: &Tenant, restore: impl FnOnce(&Release) -> Result<()>) -> Result<()> {
    remove_quota(&tenant.namespace)?;
    let release = Release::new(tenant, "platform");
    let outputs = cases::create(&release)?;
    release.deploy(&[])?;
    complete(tenant, &outputs, || restore(&release))
}

fn deleted_namespace(tenant: &Tenant) -> Result<()> {
    remove_quota(&tenant.namespace)?;
    let outputs = cases::create(&Release::new(tenant, "platform"))?;
    wait_protected(tenant)?;
    let path = format!("/api/v1/namespaces/{}", tenant.namespace.name);
    ensure!(
        tenant.namespace.api().delete(&path).is_err(),
        "the namespace was deleted"
    );
    tenant.ensure_kept(&outputs)
}

/// Waits until the API server rejects the deletion of the namespace because of the rule.
fn wait_protected(tenant: &Tenant) -> Result<()> {
    let command = format!(
        "kubectl delete namespace {} --dry-run=server",
        tenant.namespace.name
    );
    eventually("the namespace cannot be deleted", || {
        let result = tenant.run(&command);
        Ok(result.is_err_and(|error| format!("{error:#}").contains("confirm-destroys/undeclared")))
    })
}

/// One commit declares the destroy, and the next one removes the manifest without waiting for it.
fn declared_destroy(repository: &Repository) -> Result<()> {
    let tenant = repository.tenant;
    let main = repository.add("main", json!({}))?;
    cases::create(&main)?;
    tenant.delay_destroy(|| {
        main.deploy(&[&tenant.manifest(APP, "red", json!({"mode": "Destroy"}))?])?;
        main.deploy(&[])
    })?;
    tenant.wait_destroyed()
}
