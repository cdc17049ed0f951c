//! Upgrades, rollbacks and uninstallations of Helm releases that contain a Workspace.

pub(crate) mod release;

use anyhow::{Result, anyhow, ensure};
use ashlar_e2e::Bench;

use self::release::Release;
use crate::delivery::flux_lifecycle::{
    cases::{self, Owner},
    installation::{Installation, remove_quota},
};

/// Helm rejects a replacement together with server-side apply, which is its default.
const REPLACE: &str = "--force-replace --server-side=false";

type Case = fn(&Release) -> Result<()>;

const CASES: &[(&str, Case)] = &[
    ("removal", |release| {
        cases::removal(release, || release.deploy(&[]))
    }),
    // Helm deletes the release's history immediately.
    ("uninstall", |release| {
        cases::removal(release, || release.run("uninstall", ""))
    }),
    // Here and with `--keep-history`, the latest revision remains, and its manifest still has the Workspace.
    ("uninstall-wait", |release| {
        cases::removal(release, || release.run("uninstall", "--wait --timeout=4m"))
    }),
    ("uninstall-keep-history", |release| {
        cases::removal(release, || release.run("uninstall", "--keep-history"))
    }),
    ("uninstall-foreground", |release| {
        cases::manual_removal(release, || release.run("uninstall", "--cascade=foreground"))
    }),
    ("uninstall-account", |release| {
        cases::removal_with_account(release, || release.run("uninstall", ""))
    }),
    ("rename", |release| cases::rename(release)),
    ("rollback", rollback),
    ("reinstall", reinstall),
    ("move-new-first", move_new_first),
    ("move-old-first", move_old_first),
    ("suspension", |release| cases::suspension(release)),
    ("suspension-replace", |release| {
        cases::suspension(&release.with_flags(REPLACE))
    }),
    // Without either flag, Helm reports a conflict on `spec.suspend`.
    ("suspension-with-false", |release| {
        cases::overridden_suspension(&release.with_flags("--force-conflicts"))
    }),
    ("suspension-with-false-replace", |release| {
        cases::overridden_suspension(&release.with_flags(REPLACE))
    }),
];

// Guards: guarantee every-apply-passes-the-gate, guarantee no-object-is-orphaned-or-duplicated
#[test]
fn helm_applies_and_destroys_only_as_intended() -> Result<()> {
    let installation = Installation::start(&Bench::open()?, "helm-system", &[], CASES)?;
    let failures = installation.run(|tenant, case| {
        remove_quota(&tenant.namespace)?;
        let release = Release::new(tenant, "platform");
        case(&release).map_err(|error| anyhow!("{error:#}\n{}", release.describe().unwrap_or_default()))
    });
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}

fn rollback(release: &Release) -> Result<()> {
    let outputs = cases::create(release)?;
    cases::revert(release, || release.run("rollback", "1"))?;
    cases::hand_over(release, &outputs)
}

/// The installation adopts the terminating Workspace, because it has the annotations of a release with the same name.
fn reinstall(release: &Release) -> Result<()> {
    let (tenant, outputs) = (release.tenant(), cases::create(release)?);
    tenant.delay_destroy(|| {
        release.run("uninstall", "")?;
        release.deploy(&[&tenant.app()?])
    })?;
    cases::hand_over(release, &outputs)
}

/// Unlike Flux, Helm deletes an object that another owner has taken over.
fn move_new_first(old: &Release) -> Result<()> {
    let (tenant, outputs) = (old.tenant(), cases::create(old)?);
    let new = Release::new(tenant, "service").with_flags("--take-ownership");
    new.deploy(&[&tenant.app()?])?;
    old.deploy(&[])?;
    ensure!(
        tenant.is_deleted()?,
        "the former release did not delete the Workspace"
    );
    cases::hand_over(&new, &outputs)
}

fn move_old_first(old: &Release) -> Result<()> {
    let (tenant, outputs) = (old.tenant(), cases::create(old)?);
    let new = Release::new(tenant, "service").with_flags("--take-ownership");
    cases::revert(old, || new.deploy(&[&tenant.app()?]))?;
    cases::hand_over(&new, &outputs)
}
