//! helm-controller uninstalls and rolls back by itself. Only a removal from the chart, or of the HelmRelease, destroys.

use anyhow::Result;
use ashlar_e2e::eventually;
use serde_json::json;

use super::{
    Case,
    cases::{self, Owner},
    helm_release::HelmRelease,
    repository::Repository,
    tenant::APP,
};

/// The control plane has no node, so Helm waits in vain for this object.
const NEVER_READY: &str = "apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web}]}
";
/// Long enough for the Workspace's first apply.
const TIMEOUT: &str = "45s";

pub(super) const CASES: &[(&str, Case)] = &[
    ("chart-removal", |repository| {
        let release = HelmRelease::create(repository, json!({}))?;
        cases::removal(&release, || release.deploy(&[]))
    }),
    ("deleted-helm-release", |repository| {
        let release = HelmRelease::create(repository, json!({}))?;
        cases::removal(&release, || release.delete())
    }),
    ("deleted-by-kubectl", deleted_by_kubectl),
    ("renamed-chart", renamed_chart),
    ("renamed-release", renamed_release),
    ("retried-install", |repository| {
        let install = json!({"timeout": TIMEOUT, "remediation": {"retries": 3}});
        remediate(&HelmRelease::create(repository, json!({"install": install}))?)
    }),
    ("rolled-back-upgrade", |repository| {
        let upgrade = json!({"timeout": TIMEOUT, "remediation": {"remediateLastFailure": true}});
        let release = HelmRelease::create(repository, json!({"upgrade": upgrade}))?;
        release.deploy(&[])?;
        remediate(&release)
    }),
];

/// The release is stored in Flux's namespace, and not in the one that Helm's annotation names.
fn deleted_by_kubectl(repository: &Repository) -> Result<()> {
    let release = HelmRelease::create(repository, json!({}))?;
    let outputs = cases::create(&release)?;
    repository
        .tenant
        .namespace
        .kubectl(&["delete", "workspace", APP, "--wait=false"])?;
    cases::hand_over(&release, &outputs)
}

fn renamed_chart(repository: &Repository) -> Result<()> {
    let release = HelmRelease::create(repository, json!({}))?;
    let outputs = cases::create(&release)?;
    release.chart.set("platform");
    release.commit(&[&repository.tenant.app()?])?;
    repository.tenant.wait_still_desired(release.name())?;
    cases::continue_after_handover(repository.tenant, &outputs, || release.wait_released())
}

fn renamed_release(repository: &Repository) -> Result<()> {
    let release = HelmRelease::create(repository, json!({}))?;
    let outputs = cases::create(&release)?;
    release.edit(&json!({"releaseName": "other"}))?;
    repository.tenant.wait_still_desired(release.name())?;
    cases::continue_after_handover(repository.tenant, &outputs, || release.wait_released())
}

/// Adds the Workspace together with an object that makes Flux undo the release, and then removes that object.
fn remediate(release: &HelmRelease) -> Result<()> {
    let tenant = release.tenant();
    release.commit(&[&tenant.app()?, NEVER_READY])?;
    eventually("the Workspace exists", || {
        Ok(tenant.namespace.get("workspaces.ashlar.dev", APP)?.is_some())
    })?;
    let outputs = tenant.wait_created()?;
    tenant.wait_still_desired(release.name())?;

    release.commit(&[&tenant.app()?])?;
    cases::continue_after_handover(tenant, &outputs, || release.deploy(&[&tenant.app()?]))
}
