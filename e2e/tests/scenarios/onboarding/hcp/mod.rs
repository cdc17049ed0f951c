//! Stacks whose state Terraform has written to a stand-in for HCP Terraform.

mod cutover;
mod remote_state;
mod trials;

use std::{fs, path::Path, process::Command};

use anyhow::{Result, ensure};
use ashlar_e2e::{Bench, Namespace, message};
use ashlar_testkit::hcp::{HcpServer, TOKEN};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::team::Team;

const VARIABLE: &str = "TF_TOKEN_localhost";
const RESOURCES: &str = r#"
resource "terraform_data" "server" { triggers_replace = terraform.workspace }
output "workspace" { value = terraform.workspace }
"#;

/// A module with a `cloud` or `backend` block that names the server.
fn module(server: &HcpServer, block: &str, workspaces: &str) -> String {
    format!(
        "terraform {{\n{block} {{\nhostname = {:?}\norganization = \"acme\"\nworkspaces {{\n{workspaces}\n}}\n}}\n}}\n{RESOURCES}",
        server.hostname()
    )
}

fn project(module: &str) -> Result<TempDir> {
    let directory = tempfile::tempdir()?;
    fs::write(directory.path().join("main.tf"), module)?;
    Ok(directory)
}

/// Runs a program that trusts the server, and returns all of its output.
fn run(server: &HcpServer, command: &mut Command, directory: &Path, line: &str) -> Result<String> {
    let output = command
        .args(line.split(' '))
        .envs([("CHECKPOINT_DISABLE", "1"), ("TF_INPUT", "0")])
        .env("SSL_CERT_FILE", server.certificate())
        .current_dir(directory)
        .output()?;
    let text = String::from_utf8([output.stdout, output.stderr].concat())?;
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    ensure!(output.status.success(), "{line}: {text}");
    Ok(text)
}

/// Initializes and applies a module with Terraform. `workspace` is the value of `TF_WORKSPACE`.
fn terraform_apply(server: &HcpServer, module: &str, workspace: Option<&str>) -> Result<String> {
    let (directory, bench) = (project(module)?, Bench::open()?);
    let terraform = |line: &str| {
        let mut command = bench.terraform()?;
        command.env(format!("TF_TOKEN_{}", server.hostname()), TOKEN);
        command.envs(workspace.map(|name| ("TF_WORKSPACE", name)));
        run(server, &mut command, directory.path(), line)
    };
    terraform("init -no-color")?;
    terraform("apply -no-color -auto-approve")
}

/// A team with the token in the Secret `hcp`. The operator's own environment has the token too, which no Workspace may use.
fn start_team(server: &HcpServer, prefix: &str) -> Result<Team> {
    let certificate = format!(
        "extraEnv[0].name=SSL_CERT_FILE,extraEnv[0].value={}",
        server.certificate().display()
    );
    let token = format!("extraEnv[1].name={VARIABLE},extraEnv[1].value={TOKEN}");
    let team = Team::new(prefix, &[&certificate, &token])?;
    let literal = format!("--from-literal={VARIABLE}={TOKEN}\n");
    team.namespace
        .kubectl(&["create", "secret", "generic", "hcp", &literal])?;
    Ok(team)
}

/// The spec of a `PlanOnly` Workspace with the token.
fn trial(module: &str, workspace: &str) -> Value {
    json!({
        "source": {"inline": {"files": {"main.tf": module}}}, "mode": "PlanOnly", "terraformWorkspace": workspace,
        "env": [{"name": VARIABLE, "valueFrom": {"secretKeyRef": {"name": "hcp", "key": VARIABLE}}}],
        "state": {"backend": {}},
    })
}

fn wait_message(namespace: &Namespace, name: &str, expected: &str) -> Result<()> {
    let status = namespace.wait(name, expected, |workspace| {
        message(workspace, "Ready")
            .contains(expected)
            .then(|| workspace["status"].to_string())
    })?;
    ensure!(!status.contains("CANARY"), "{status}");
    Ok(())
}

fn warnings(workspace: &Value) -> String {
    workspace["status"]["plan"]["warnings"].to_string()
}

/// A state with only the output `workspace`.
fn state(value: &str) -> Vec<u8> {
    let outputs = json!({"workspace": {"value": value, "type": "string"}});
    let state = json!({"version": 4, "terraform_version": "1.15.5", "serial": 1, "lineage": "a", "outputs": outputs, "resources": []});
    state.to_string().into()
}
