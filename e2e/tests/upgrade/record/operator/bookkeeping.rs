//! Records `status.internal`, the checks of a Run, the condition `OutdatedCRD`, and a Job's report of a prevented destroy.

use std::path::Path;

use anyhow::{Result, ensure};
use rustix::process::Signal;
use serde_json::json;

use super::{KINDS, create_workspace, gitops, jobs};
use crate::{
    cluster::{create, inline},
    objects,
    support::{Build, checks, installation::Installation, interface::crd, job},
};

const MODULE: &str = r#"resource "terraform_data" "single" {}"#;
/// Only this module creates enough objects for the rule.
const CHECKED: &str = r#"resource "terraform_data" "pair" { count = 2 }"#;
const PROTECTED: &str = r#"
resource "terraform_data" "single" {
  lifecycle { prevent_destroy = true }
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = checks::install_with(build, &["jobs.mode=optional".to_owned()])?;
    install_outdated_crd(&cluster)?;
    let operator = cluster.start_operator()?;

    let outputs = json!({"configMapRef": {"name": "outputs"}, "include": [{"name": "unknown"}]});
    cluster.sync_workspace(
        "infra",
        "suspended",
        json!({"source": inline(MODULE), "outputs": outputs}),
    )?;
    create_workspace(&cluster, "outdated", json!({"source": inline(MODULE)}))?;
    create_workspace(&cluster, "job-prevented", json!({"source": inline(PROTECTED)}))?;
    gitops::suspend(&cluster, "suspended")?;
    record_check(&cluster)?;

    cluster.wait_for("outdated", "Ready")?;
    cluster.annotate("outdated", "ashlar.dev/upgradeProviders", "now")?;
    cluster.wait_for("outdated", "OutdatedCRD")?;

    // The operator confirms the Job's run, but never sees its result.
    cluster.wait_for("job-prevented", "Ready")?;
    let destroy = json!({"spec": {"mode": "Destroy", "execution": {"mode": "Job"}}});
    cluster.patch("job-prevented", &destroy)?;
    jobs::wait_until_created(&cluster, &["job-prevented"])?;
    let runner = jobs::pause_after_confirmation(&cluster, &operator, &["job-prevented"])?;
    drop(operator);
    runner.signal(Signal::CONT);
    job::wait_for_entry(&cluster, "job-prevented", "report", "is_destroy_prevented")?;
    jobs::wait_until_complete(&cluster, 1)?;

    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

/// The CRD drops a field that only the Workspace `outdated` needs.
fn install_outdated_crd(cluster: &Installation) -> Result<()> {
    let current = crd(cluster.build)?;
    let outdated = current.replace(" lastHandledProviderUpgrade:", " unusedField:");
    ensure!(
        outdated != current,
        "the CRD has no field lastHandledProviderUpgrade"
    );
    cluster.install_crd(&outdated)
}

fn record_check(cluster: &Installation) -> Result<()> {
    let command = format!("grep -o {} /ashlar/plan.json", checks::REQUIRED_TEXT);
    let check = json!({"image": "scanner.test/shell", "command": ["sh", "-c", command]});
    let rule = json!({"name": "scan", "effect": "Deny", "expression": "plan.creates > 1", "check": check});
    cluster.create(
        "PlanPolicy",
        &json!({"name": "scanner"}),
        &json!({"rules": [rule]}),
    )?;

    let _runner = checks::start_runner(cluster)?;
    create(cluster, "checked", "Auto", &json!({"source": inline(CHECKED)}))?;
    cluster.wait_for("checked", "Ready").map(drop)
}
