//! Runs `tools/gitops` with the shipped `argocd-cm` patch.

use std::{
    io::{Seek, Write},
    process::Command,
};

use anyhow::Result;
use ashlar_testkit::{layout, process};
use serde_json::Value;

fn run(workspace: &Value, arguments: &[&str]) -> Result<Value> {
    let mut input = tempfile::tempfile()?;
    input.write_all(workspace.to_string().as_bytes())?;
    input.rewind()?;
    let program = ashlar_e2e::tool("ASHLAR_GITOPS")?;
    let output = process::output_from(
        Command::new(program)
            .args(["-config", "examples/argocd/argocd-cm.yaml"])
            .args(arguments)
            .current_dir(layout::root()),
        input,
        process::TIMEOUT,
    )?;
    Ok(serde_json::from_str(&output)?)
}

/// Asserts the result of kstatus, the health in Argo CD, and a part of Argo CD's message.
#[track_caller]
pub(super) fn assert_health(workspace: &Value, kstatus: &str, argo: &str, message: &str) -> Result<()> {
    let report = run(workspace, &[])?;
    let matches = report["kstatus"]["status"] == kstatus
        && report["argo"]["status"] == argo
        && report["argo"]["message"]
            .as_str()
            .is_some_and(|text| text.contains(message));
    assert!(
        matches,
        "expected {kstatus}, {argo} and {message:?}, but got {report:#} for {:#}",
        workspace["status"]
    );
    Ok(())
}

/// The parameter names of each enabled action.
pub(super) fn enabled_actions(workspace: &Value) -> Result<Value> {
    Ok(run(workspace, &[])?["actions"].take())
}

/// The merge patch of an action. `parameter` has the form `NAME=VALUE`.
pub(super) fn action_patch(workspace: &Value, action: &str, parameter: Option<&str>) -> Result<Value> {
    let mut arguments = vec!["-action", action];
    arguments.extend(parameter.into_iter().flat_map(|parameter| ["-param", parameter]));
    run(workspace, &arguments)
}
