//! Prunes, renames, moves and suspensions under Flux's source-controller, kustomize-controller and helm-controller.
//!
//! The tests with Helm also use [`cases`], [`installation`] and [`tenant`].

pub(crate) mod cases;
mod confirmed;
mod helm_release;
pub(crate) mod installation;
mod moves;
mod reinstalls;
mod repository;
pub(crate) mod tenant;

use anyhow::{Result, anyhow};
use ashlar_e2e::{Bench, Flux, Hosts, Namespace};
use serde_json::json;

use self::{
    cases::Owner,
    installation::{Installation, remove_quota},
    repository::{Kustomization, Repository},
    tenant::{APP, Outputs},
};

type Case = fn(&Repository) -> Result<()>;

const CASES: &[(&str, Case)] = &[
    ("prune", |repository| {
        let main = repository.add("main", json!({}))?;
        cases::removal(&main, || main.deploy(&[]))
    }),
    ("manual-prune", |repository| {
        let main = repository.add("main", json!({}))?;
        cases::manual_removal(&main, || main.deploy(&[]))
    }),
    ("pruned-account", |repository| {
        let main = repository.add("main", json!({}))?;
        cases::removal_with_account(&main, || main.deploy(&[]))
    }),
    ("deleted-kustomization", |repository| {
        let main = repository.add("main", json!({}))?;
        cases::removal(&main, || main.delete())
    }),
    // This Kustomization remains until the Workspace is gone, and its inventory still lists the Workspace.
    ("terminating-kustomization", |repository| {
        let main = repository.add("main", json!({"deletionPolicy": "WaitForTermination"}))?;
        cases::removal(&main, || main.delete())
    }),
    // With `wait`, the commit counts as applied only when the new Workspace is ready.
    ("rename", |repository| {
        cases::rename(&repository.add("main", json!({"wait": true}))?)
    }),
    ("force", force),
    ("revert-handed-over", |repository| {
        let (main, outputs) = revert_prune(repository)?;
        cases::hand_over(&main, &outputs)
    }),
    ("revert-approved", |repository| {
        let (tenant, (main, _)) = (repository.tenant, revert_prune(repository)?);
        tenant
            .namespace
            .approve(APP, &tenant.wait_still_desired(main.name())?)?;
        tenant.wait_destroyed()
    }),
    ("revert-pruned-again", |repository| {
        let (tenant, (main, _)) = (repository.tenant, revert_prune(repository)?);
        tenant.wait_still_desired(main.name())?;
        main.deploy(&[])?;
        tenant.wait_destroyed()
    }),
    ("move-new-first", moves::new_first),
    ("move-old-depends-on-new", moves::old_depends_on_new),
    ("move-old-first", moves::old_first),
    ("move-then-prune", moves::old_first_then_pruned),
    ("move-new-depends-on-old", moves::new_depends_on_old),
    ("late-without-move", moves::late_without_move),
    ("suspension", |repository| {
        cases::suspension(&repository.add("main", json!({}))?)
    }),
    ("suspension-with-false", |repository| {
        cases::overridden_suspension(&repository.add("main", json!({}))?)
    }),
];

#[test]
#[ignore = "needs a build of Flux's kustomize-controller"]
fn long_flux_applies_and_destroys_only_as_intended() -> Result<()> {
    run(Flux::with_kustomize_controller, &[], CASES)
}

/// The value lets the operator read Secrets in its own namespace, which here also has Flux's Helm releases.
const PROTECT_NAMESPACES: &str = "protectNamespaces=true";

#[test]
#[ignore = "needs a build of Flux's helm-controller"]
fn long_flux_reinstalls_without_a_destroy() -> Result<()> {
    run(
        Flux::with_all_controllers,
        &[PROTECT_NAMESPACES],
        reinstalls::CASES,
    )
}

#[test]
#[ignore = "needs a build of Flux's kustomize-controller and helm-controller"]
fn long_flux_and_helm_moves_need_confirmation() -> Result<()> {
    let values = [PROTECT_NAMESPACES, "approvals.confirmDestroys=true"];
    run(Flux::with_all_controllers, &values, confirmed::CASES)
}

fn run(
    start_flux: fn(&Namespace) -> Result<Flux>,
    values: &[&str],
    cases: &[(&'static str, Case)],
) -> Result<()> {
    let installation = Installation::start(&Bench::private()?, "flux-system", values, cases)?;
    let hosts = Hosts::start()?;
    let namespace = &installation.namespace;
    remove_quota(namespace)?;
    let _flux = start_flux(namespace)?;
    let failures = installation.run(|tenant, case| {
        let repository = Repository::new(tenant, namespace, &hosts);
        case(&repository).map_err(|error| anyhow!("{error:#}\n{}", repository.describe().unwrap_or_default()))
    });
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}

/// Flux treats any invalid field as immutable. With `force`, it deletes the Workspace and waits until it is gone.
fn force(repository: &Repository) -> Result<()> {
    let main = repository.add("main", json!({"force": true}))?;
    let outputs = cases::create(&main)?;
    main.stage(&[&repository
        .tenant
        .manifest(APP, "red", json!({"interval": "ten minutes"}))?])?;
    repository.commit()?;
    cases::hand_over(&main, &outputs)
}

/// The restored manifest is identical, so Flux does not write to the terminating Workspace. Only its inventory changes.
fn revert_prune<'a>(repository: &'a Repository<'a>) -> Result<(Kustomization<'a>, Outputs)> {
    let main = repository.add("main", json!({}))?;
    let outputs = cases::create(&main)?;
    cases::revert(&main, || main.deploy(&[&repository.tenant.app()?]))?;
    Ok((main, outputs))
}
