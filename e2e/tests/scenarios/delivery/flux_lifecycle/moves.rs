//! One commit moves a Workspace from the Kustomization `old` to `new`. Either can apply that commit first.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::json;

use super::{
    cases::{self, Owner},
    repository::{Kustomization, Repository},
    tenant::{APP, Outputs},
};
use crate::workspaces::unattended::ready;

/// Longer than the 30 seconds after which an ordinary prune is destroyed.
const LATENESS: Duration = Duration::from_secs(45);

pub(super) fn new_first(repository: &Repository) -> Result<()> {
    let (old, new) = (
        repository.add("old", json!({}))?,
        repository.add("new", json!({}))?,
    );
    let outputs = cases::create(&old)?;
    old.suspend()?;
    old.stage(&[])?;
    new.deploy(&[&repository.tenant.app()?])?;
    old.resume()?;
    prune_after_move(&new, &outputs)
}

pub(super) fn old_depends_on_new(repository: &Repository) -> Result<()> {
    let new = repository.add("new", json!({}))?;
    let old = repository.add("old", json!({"dependsOn": [{"name": new.name()}]}))?;
    let outputs = cases::create(&old)?;
    old.stage(&[])?;
    new.deploy(&[&repository.tenant.app()?])?;
    old.wait_applied()?;
    prune_after_move(&new, &outputs)
}

/// Flux does not prune an object that has the labels of another Kustomization, so only `new` can delete the Workspace.
fn prune_after_move(new: &Kustomization, outputs: &Outputs) -> Result<()> {
    let tenant = new.tenant();
    ensure!(!tenant.is_deleted()?, "the move deleted the Workspace");
    tenant.ensure_kept(outputs)?;
    new.deploy(&[])?;
    tenant.wait_destroyed()
}

pub(super) fn old_first(repository: &Repository) -> Result<()> {
    let (new, outputs) = claim_after_prune(repository)?;
    cases::hand_over(&new, &outputs)
}

/// A claim ends when its Kustomization prunes the Workspace too.
pub(super) fn old_first_then_pruned(repository: &Repository) -> Result<()> {
    let (new, _) = claim_after_prune(repository)?;
    repository.tenant.wait_still_desired(new.name())?;
    new.deploy(&[])?;
    repository.tenant.wait_destroyed()
}

/// `old` prunes the Workspace, and `new` then applies its manifest to the terminating object. Returns `new`.
fn claim_after_prune<'a>(repository: &'a Repository<'a>) -> Result<(Kustomization<'a>, Outputs)> {
    let (old, new) = (
        repository.add("old", json!({}))?,
        repository.add("new", json!({}))?,
    );
    let outputs = cases::create(&old)?;
    new.suspend()?;
    new.stage(&[&repository.tenant.app()?])?;
    cases::revert(&old, || new.resume())?;
    Ok((new, outputs))
}

pub(super) fn new_depends_on_old(repository: &Repository) -> Result<()> {
    let (new, outputs) = apply_late(repository, &[&repository.tenant.app()?])?;
    cases::hand_over(&new, &outputs)
}

/// The same order of events without a move needs no approval.
pub(super) fn late_without_move(repository: &Repository) -> Result<()> {
    apply_late(repository, &[])?;
    repository.tenant.wait_destroyed()
}

/// `old` prunes the Workspace. `new` applies these manifests from the same commit much later, because it depends on `old`
/// and on a third Kustomization that is slow. Returns `new`.
fn apply_late<'a>(
    repository: &'a Repository<'a>,
    manifests: &[&str],
) -> Result<(Kustomization<'a>, Outputs)> {
    let tenant = repository.tenant;
    let (old, slow) = (
        repository.add("old", json!({}))?,
        repository.add("slow", json!({}))?,
    );
    let new = repository.add(
        "new",
        json!({"dependsOn": [{"name": old.name()}, {"name": slow.name()}]}),
    )?;
    let outputs = cases::create(&old)?;
    new.wait_applied()?;
    slow.suspend()?;
    new.stage(manifests)?;
    old.deploy(&[])?;

    let pruned = Instant::now();
    let waiting = tenant.namespace.wait(
        APP,
        "the destroy plan has outlasted its usual delay",
        |workspace| {
            let is_planned = workspace["status"]["plan"]["standing"] == "Pending";
            (is_planned && pruned.elapsed() > LATENESS).then(|| workspace.clone())
        },
    )?;
    tenant.ensure_kept(&outputs)?;
    ensure!(
        ready(&waiting) != "AwaitingApproval",
        "the destroy needs approval only because a Kustomization is late"
    );
    slow.resume()?;
    new.wait_applied()?;
    Ok((new, outputs))
}
