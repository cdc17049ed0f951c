//! An apply during an outage of the API server.

use std::{fs, thread, time::Duration};

use anyhow::{Context, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;

use crate::environment::{kubectl, wait_for};
use crate::installation::Installation;
use crate::workspace::Workspace;

/// The short create ends during the outage, so its successor must wait for the lock to be renewed.
const MODULE: &str = r#"
    resource "terraform_data" "slow" {
      provisioner "local-exec" { command = "sleep 400" }
    }
    resource "terraform_data" "short" {
      provisioner "local-exec" { command = "sleep 30" }
    }
    resource "terraform_data" "after" { input = terraform_data.short.id }
"#;

fn signal_api_server(signal: Signal) -> Result<()> {
    let text = fs::read_to_string("/run/cluster/pids/kube-apiserver")?;
    let pid = text
        .split_whitespace()
        .next()
        .and_then(|pid| Pid::from_raw(pid.parse().ok()?));
    Ok(kill_process(
        pid.context("the API server has no process ID")?,
        signal,
    )?)
}

#[test]
#[ignore = "measures an outage of the API server that outlasts the Lease"]
fn long_create_survives_an_outage_that_is_longer_than_the_lease() -> Result<()> {
    let _installation = Installation::new(&["image.tag=shell,allowLocalExec=true,replicaCount=2"])?;
    let workspace = Workspace::create(
        "slow",
        &json!({"source": {"inline": {"files": {"main.tf": MODULE}}}}),
    )?;
    let plan = workspace.pending_plan()?;
    workspace.approve(&plan)?;
    wait_for("the apply", || {
        Ok(workspace.get()?["status"]["lock"].is_object().then_some(()))
    })?;
    signal_api_server(Signal::STOP)?;
    thread::sleep(Duration::from_secs(95));
    signal_api_server(Signal::CONT)?;
    workspace.apply(&plan)?;
    let outcomes = kubectl("get runs --output=jsonpath={.items[*].status.outcome}")?;
    ensure!(outcomes == "Succeeded Succeeded", "{outcomes}");
    Ok(())
}
