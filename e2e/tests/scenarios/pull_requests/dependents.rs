//! Workspaces that read each other's outputs, for the scenarios about `pullRequests.upstreamOutputs`.

use std::fs;

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest};
use serde_json::{Value, json};

use super::{fixture::Fixture, stand_ins::commit};
use crate::kiln::PROVIDERS;

/// The Workspace that has no dependency.
pub(super) const TOP: &str = "top";
pub(super) const TOP_FILE: &str = "top/main.tf";
/// Part of every sensitive value.
pub(super) const CANARY: &str = "CANARY";

/// The data source returns the token in upper case and without its mark, so `copy` is withheld but not sensitive.
const TOP_MODULE: &str = r#"
variable "token" { default = "none" }
resource "kiln_pot" "main" {
  name  = "top"
  glaze = "GLAZE"
  clay  = "CLAY"
}
output "glaze" { value = kiln_pot.main.glaze }
output "id" { value = kiln_pot.main.id }
output "shape" {
  value = { set = toset(["z", "GLAZE"]), map = tomap({ half = 0.5 }), tuple = [1, true], unset = tostring(null) }
}
data "kiln_echo" "token" { input = var.token }
output "copy" { value = "${data.kiln_echo.token.output}/GLAZE" }
output "password" {
  value     = upper("canary-GLAZE")
  sensitive = true
}
"#;
/// No variable or argument is declared as sensitive, so only the marks of an output can mask it.
const READER: &str = r#"
variable "glaze" { default = "plain" }
variable "id" { default = "none" }
variable "shape" { default = null }
variable "copy" { default = "none" }
variable "password" { default = "none" }
resource "kiln_pot" "main" {
  name  = "NAME"
  glaze = "${var.glaze}-NAME"
  clay  = var.id
  tags  = { shape = jsonencode(var.shape), copy = var.copy, password = var.password }
}
output "glaze" { value = kiln_pot.main.glaze }
output "id" { value = kiln_pot.main.id }
"#;

/// The module of [`TOP`]. A new `glaze` changes known outputs. A new `clay` replaces the object, so that `id` is unknown.
pub(super) fn top(glaze: &str, clay: &str) -> String {
    format!("{PROVIDERS}{TOP_MODULE}")
        .replace("GLAZE", glaze)
        .replace("CLAY", clay)
}

/// Commits `top("blue", "red")`, and a module for each reader. A new value of its variable `id` replaces its object.
pub(super) fn commit_modules(host: &impl GitHost, readers: &[&str]) -> Result<()> {
    let reader = |name: &&str| {
        (
            format!("{name}/main.tf"),
            format!("{PROVIDERS}{READER}").replace("NAME", name),
        )
    };
    let mut modules = Vec::from_iter(readers.iter().map(reader));
    modules.push((TOP_FILE.to_owned(), top("blue", "red")));
    let files = Vec::from_iter(modules.iter().map(|(path, text)| (path.as_str(), text.as_str())));
    commit(host, DEFAULT_BRANCH, &files).map(drop)
}

/// The spec of a reader that opts in. Each pair of a Workspace and an output sets the variable with the output's name.
pub(super) fn reads(outputs: &[(&str, &str)]) -> Value {
    let variables = outputs.iter().map(|(name, output)| {
        json!({"name": output, "valueFrom": {"outputRef": {"name": name, "output": output}}})
    });
    json!({"variables": Vec::from_iter(variables), "pullRequests": {"upstreamOutputs": "Planned"}})
}

/// Commits the modules, and applies the Workspaces in order under `Manual`.
pub(super) fn create_all(fixture: &Fixture<impl GitHost>, workspaces: &[(&str, Value)]) -> Result<()> {
    let names = || workspaces.iter().map(|(name, _)| *name);
    commit_modules(
        &fixture.host,
        &Vec::from_iter(names().filter(|name| *name != TOP)),
    )?;
    for (name, spec) in workspaces {
        fixture.create_workspace(name, name, spec.clone())?;
    }
    names().try_for_each(|name| fixture.apply_pending(name).map(drop))
}

/// Opens a pull request that changes only the module of [`TOP`], and returns its number and its head commit.
pub(super) fn propose_top(host: &impl GitHost, branch: &str, module: &str) -> Result<(u64, String)> {
    let head = commit(host, branch, &[(TOP_FILE, module)])?;
    Ok((host.open_pull_request(&NewPullRequest::new(branch))?, head))
}

/// Fails if a readable object, a comment, the commit status or the operator's log has a sensitive value.
pub(super) fn check_canaries(fixture: &Fixture<impl GitHost>, number: u64, head: &str) -> Result<()> {
    let kinds = "workspaces,pullrequests,repositories,plans,runs,events,configmaps,jobs";
    for text in [
        fixture.namespace.kubectl(&["get", kinds, "--output=json"])?,
        format!("{:?}", fixture.host.comments(number)?),
        format!("{:?}", fixture.host.status(head, &fixture.status_context())?),
        fs::read_to_string(fixture.operator.log())?,
    ] {
        let line = text.lines().find(|line| line.contains(CANARY));
        ensure!(line.is_none(), "a sensitive value was published: {line:?}");
    }
    Ok(())
}
