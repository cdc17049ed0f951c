//! Compares an editor's plan of local files with the Workspace's own plan of the same edit, each in a new Pod.

use std::fs;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use ashlar_testkit::process;
use ashlar_testkit::testbed::Workspace;
use serde_json::json;

use super::super::Bench;
use super::super::workload::{MODULE, Stack, Workload};
use super::checks::Fleet;
use super::site::Site;
use crate::harness::measure::middle;
use crate::harness::table::{mark, seconds};

const ROUNDS: usize = 5;
/// The highest acceptable ratio of the two times.
const TARGET: f64 = 1.3;
const EDITOR: &str = "erin";

pub(super) fn measure(bench: &Bench, site: &Site) -> Result<String> {
    let workload = Workload {
        size: 1,
        namespaces: 1,
        endpoint: bench.workload.endpoint.clone(),
    };
    let (name, namespace) = (Stack(1).name(), workload.namespace(Stack(1)));
    Fleet { site, workload }.create(bench)?;
    let binding = json!({
        "metadata": {"name": EDITOR},
        "roleRef": {"kind": "ClusterRole", "name": "ashlar-editor"},
        "subjects": [{"kind": "User", "name": EDITOR}],
    });
    site.api.post(
        &format!("/apis/rbac.authorization.k8s.io/v1/namespaces/{namespace}/rolebindings"),
        &binding,
    )?;

    let directory = tempfile::tempdir()?;
    let plan = |options: &[&str]| {
        let mut command = site.plugin();
        command
            .args(["plan", &name, "--namespace", &namespace, "--as", EDITOR])
            .args(options);
        let diff = process::output(&mut command)?;
        ensure!(
            diff.contains("Plan: 1 to add, 0 to change, 0 to destroy."),
            "unexpected plan:\n{diff}"
        );
        Ok(())
    };
    let digest = |workspace: &Workspace| workspace.status.plan.as_ref().map(|plan| plan.digest.clone());

    let (mut local, mut own) = (Vec::new(), Vec::new());
    for round in 0..ROUNDS {
        let module =
            format!("{MODULE}\nresource \"aws_sns_topic\" \"added\" {{ name = \"added-{round}\" }}\n");
        fs::write(directory.path().join("main.tf"), &module)?;
        local.push(time(site, || {
            plan(&["--source-dir", &directory.path().to_string_lossy()])
        })?);

        let earlier = site.watch.workspaces().get(&name).and_then(digest);
        let patch = json!({"spec": {"source": {"inline": {"files": {"main.tf": module}}}}});
        own.push(time(site, || {
            site.api.patch_workspace(&namespace, &name, &patch)?;
            site.wait_for(&name, |workspace| digest(workspace) != earlier)?;
            plan(&[])
        })?);
    }

    let (local, own) = middle(local.into_iter())
        .zip(middle(own.into_iter()))
        .context("no edit was measured")?;
    let ratio = local.div_duration_f64(own);
    Ok(format!(
        "\nAn editor's `kubectl ashlar plan --source-dir` takes {}. After the same edit of the Workspace, its diff is printed in {}, \
         if the plan needs a new Pod. These are the medians of {ROUNDS} edits, with the provider in the image. The ratio is {}, and the \
         target at most {TARGET}.\n",
        seconds(local),
        seconds(own),
        mark(format!("{ratio:.2}"), ratio > TARGET),
    ))
}

/// Also ends the Jobs afterwards, so that the next plan needs a new Pod.
fn time(site: &Site, action: impl FnOnce() -> Result<()>) -> Result<Duration> {
    let start = Instant::now();
    action()?;
    let elapsed = start.elapsed();
    site.end_jobs().map(|()| elapsed)
}
