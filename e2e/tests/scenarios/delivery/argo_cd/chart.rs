//! Argo CD installs, upgrades and deletes the chart itself.

use std::fs;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::layout;
use serde_json::{Value, json};

use super::{
    support::{Application, Case, Manifest, OPERATOR_NAMESPACE},
    syncs::expect_no_difference,
};

const CHART: &str = "charts/ashlar";
const NEXT_VERSION: &str = "99.0.0";

/// Adds a file or directory of this repository to the case's next commit.
fn copy(case: &Case, path: &str) -> Result<()> {
    let source = layout::root().join(path);
    if !source.is_dir() {
        case.write(path, &fs::read_to_string(source)?);
        return Ok(());
    }
    for entry in fs::read_dir(source)? {
        copy(case, &format!("{path}/{}", entry?.file_name().to_string_lossy()))?;
    }
    Ok(())
}

fn install(case: &Case) -> Result<Application<'_>> {
    copy(case, CHART)?;
    // The control plane has no node, so the operator is a local process.
    let mut parameters = vec![json!({"name": "replicaCount", "value": "0"})];
    for value in &case.installation.values {
        let (name, value) = value.split_once('=').context("a chart value has no name")?;
        parameters.push(json!({"name": name, "value": value}));
    }
    let patch = json!({"spec": {
        "source": {"path": CHART, "helm": {"releaseName": "ashlar", "parameters": parameters}},
        "destination": {"namespace": OPERATOR_NAMESPACE},
        "syncPolicy": {"syncOptions": ["CreateNamespace=true"]},
    }});
    let chart = Application::create(case, "chart", patch, &[])?;
    chart.wait_ready()?;
    expect_no_difference(&chart)?;
    case.installation.start_operator()?;
    Ok(chart)
}

fn deployment(case: &Case) -> Result<Option<Value>> {
    case.find(
        &format!("/apis/apps/v1/namespaces/{OPERATOR_NAMESPACE}/deployments"),
        "ashlar",
    )
}

/// A new version changes the labels of all objects, including the admission policies.
fn upgrade(case: &Case, chart: &Application) -> Result<()> {
    let path = format!("{CHART}/Chart.yaml");
    let mut metadata: Value = serde_saphyr::from_str(&fs::read_to_string(layout::root().join(&path))?)?;
    for field in ["version", "appVersion"] {
        metadata[field] = json!(NEXT_VERSION);
    }
    case.write(&path, &metadata.to_string());
    case.commit()?;
    chart.refresh()?;
    chart.wait_ready()?;
    expect_no_difference(chart)?;
    let deployment = deployment(case)?.context("the chart has no Deployment")?;
    let version = &deployment["metadata"]["labels"]["app.kubernetes.io/version"];
    ensure!(
        version == NEXT_VERSION,
        "the Deployment has the version {version}"
    );
    case.installation.stop_operator()?;
    case.installation.start_operator()
}

pub(super) fn install_upgrade_and_delete(case: &Case) -> Result<()> {
    let chart = install(case)?;
    let infra = Application::create(
        case,
        "infra",
        json!({}),
        &[&Manifest::workspace(case, "net").manual()],
    )?;

    // The suspension keeps the approval unused until after the upgrade.
    let digest = case.wait_digest("net")?;
    case.run("kubectl ashlar suspend net")?;
    case.wait_reason("net", "Suspended")?;
    case.run(&format!("kubectl ashlar approve net --digest {digest} --yes"))?;
    upgrade(case, &chart)?;
    case.expect_pots(&[])?;
    case.run("kubectl ashlar resume net")?;
    infra.wait_ready()?;
    let before = case.snapshot()?;

    case.installation.stop_operator()?;
    chart.delete("")?;
    chart.wait_gone()?;
    ensure!(deployment(case)?.is_none(), "the Deployment remains");
    case.wait_ready("net")?;
    case.expect_unchanged(&before)
}
