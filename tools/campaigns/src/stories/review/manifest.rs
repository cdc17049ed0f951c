//! The files, Kubernetes objects and provider faults of a review story. Pure.

use std::path::PathBuf;

use ashlar_testkit::git_hosts::BOT;
use ashlar_testkit::testbed::kiln::REQUIRED_PROVIDERS;
use serde_json::{Value, json};

use super::event::{Output, Run, Stack};
use super::setup::Setup;
use super::tree::{FILES, File, Tree};
use crate::stories::api::{items, object};
use crate::stories::canary::{self, MARKER};

/// The name of the Repository.
pub(super) const REPOSITORY: &str = "infra";
pub(super) const NOTIFIER: &str = "events";
pub(super) const HOST_SECRET: &str = "host";
pub(super) const RECEIVER_SECRET: &str = "receiver";
/// The PlanPolicy covers the namespaces in which this label is `true`.
pub(super) const DENY_LABEL: &str = "denies-deletions";

const PROVIDER: &str = r#"
variable "json" { type = string }
variable "yaml" { type = string }
variable "upstream" { default = "" }
provider "kiln" {
  token = yamldecode(var.yaml).password
}
"#;
/// The provider's log shows the content of a commit in `glaze`. `clay` puts a canary into each diff.
const MODULE: &str = r#"
variable "name" { type = string }
variable "call" { type = string }
variable "password" { type = string }
resource "kiln_pot" "main" {
  name  = var.name
  glaze = "mVERSION-${var.call}"
  clay  = var.password
}
output "revision" { value = kiln_pot.main.revision }
"#;
const SPARE: &str = r#"
variable "spare" { default = "" }
resource "kiln_pot" "spare" {
  count = var.spare == "" ? 0 : 1
  name  = var.spare
}
"#;
/// The first value of `upstream` is left out, so that `depend` changes no object.
const CALL: &str = r#"
module "pot" {
  source   = "../modules/pot"
  name     = "STACK"
  call     = "cVERSION${trimprefix(var.upstream, "c0")}"
  password = jsondecode(var.json).password
}
output "call" { value = "cVERSION" }
"#;
/// Only `net` has this output.
const LATE_OUTPUT: &str = r#"output "late" { value = module.pot.revision < 0 ? "" : "cVERSION" }
"#;

/// The settings that differ between stories.
pub(super) struct Site {
    /// The Repository's `spec.provider`.
    pub(super) provider: &'static str,
    pub(super) url: String,
    pub(super) token: String,
    pub(super) receiver_url: String,
    /// The provider's directory.
    pub(super) world: PathBuf,
}

/// The paths that differ, with their new text unless they are deleted.
pub(super) fn changed_files(old: &Tree, new: &Tree) -> Vec<(String, Option<String>)> {
    let mut files = Vec::new();
    for file in FILES {
        let (path, text) = match file {
            _ if old.version(file) == new.version(file) => continue,
            File::Readme => ("README.md".to_owned(), "Version VERSION\n".to_owned()),
            File::Module => (
                "modules/pot/main.tf".to_owned(),
                format!("{REQUIRED_PROVIDERS}{MODULE}"),
            ),
            File::Root(stack) => (
                format!("{}/main.tf", stack.name()),
                format!("{REQUIRED_PROVIDERS}{PROVIDER}{SPARE}"),
            ),
            File::Call(stack) => (
                format!("{}/pot.tf", stack.name()),
                CALL.replace("STACK", stack.name()) + if stack == Stack::Net { LATE_OUTPUT } else { "" },
            ),
        };
        let version = new.version(file).map(|version| version.to_string());
        files.push((path, version.map(|version| text.replace("VERSION", &version))));
    }
    files
}

pub(super) fn webhook_secret() -> String {
    format!("{MARKER}webhook")
}

pub(super) fn secrets(site: &Site) -> [Value; 5] {
    let receiver = json!({"url": site.receiver_url, "signingKey": format!("{MARKER}signing")});
    let secrets = [
        ("credentials", canary::secret_data(0)),
        ("git", json!({"username": BOT, "password": site.token})),
        ("webhook", json!({"token": webhook_secret()})),
        (HOST_SECRET, json!({"token": site.token})),
        (RECEIVER_SECRET, receiver),
    ];
    secrets.map(|(name, data)| json!({"metadata": {"name": name}, "stringData": data}))
}

/// Webhooks start the work. The interval only limits the backoff after a failed request, to a minute.
pub(super) fn repository(site: &Site) -> Value {
    let spec = json!({
        "provider": site.provider,
        "url": site.url,
        "secretRef": {"name": HOST_SECRET},
        "webhook": {"secretRef": {"name": "webhook"}},
        "pullRequests": {"interval": "15s", "comment": "Diff"},
    });
    object("Repository", REPOSITORY, &spec)
}

pub(super) fn notifier() -> Value {
    let spec = json!({
        "type": "Webhook",
        "secretRef": {"name": RECEIVER_SECRET},
        "events": ["AwaitingApproval", "Drifted", "Failed", "Recovered", "Applied", "Denied", "UncertainChanges"],
    });
    object("Notifier", NOTIFIER, &spec)
}

/// The spec of a Workspace. None of its timers expires during a story.
pub(super) fn spec(stack: Stack, site: &Site) -> Value {
    let credential = |name: &str, key: &str| json!({"name": name, "valueFrom": {"secretKeyRef": {"name": "credentials", "key": key}}});
    let git =
        json!({"url": site.url, "ref": {"branch": "main"}, "secretRef": {"name": "git"}, "interval": "24h"});
    json!({
        "source": {"git": git, "path": stack.name()},
        "pullRequests": {"repositoryRef": {"name": REPOSITORY}},
        "variables": [credential("json", "json"), credential("yaml", "yaml")],
        "env": [
            {"name": "KILN_DIR", "value": site.world},
            {"name": "KILN_LOG_OBJECTS", "value": "1"},
            credential("KILN_URL", "url"),
        ],
        "outputs": {"configMapRef": {"name": format!("{}-outputs", stack.name())}},
        "approval": {"policy": "Auto"},
        "interval": "24h",
        "retryInterval": "1h",
    })
}

/// A merge patch with the settings for minimal refresh, the spare object and the dependency.
pub(super) fn settings(stack: Stack, site: &Site, setup: &Setup) -> Value {
    let mut variables = Vec::from_iter(items(&spec(stack, site)["variables"]).cloned());
    let mut patch = json!({});
    if let Some(is_on) = setup.minimal_refresh {
        variables.push(json!({"name": "spare", "value": stack.spare()}));
        patch["plan"] = json!({"minimalRefresh": is_on});
    }
    if let (Stack::App, Some(output)) = (stack, setup.dependency) {
        let output = match output {
            Output::Known => "call",
            Output::Unknown => "late",
        };
        let reference = json!({"name": Stack::Net.name(), "output": output});
        variables.push(json!({"name": "upstream", "valueFrom": {"outputRef": reference}}));
        let outputs = if setup.uses_planned_outputs {
            "Planned"
        } else {
            "Current"
        };
        patch["pullRequests"] = json!({"upstreamOutputs": outputs});
    }
    patch["variables"] = json!(variables);
    json!({"spec": patch})
}

pub(super) fn policy() -> Value {
    let spec = json!({
        "namespaceSelector": {"matchLabels": {DENY_LABEL: "true"}},
        "rules": [{"name": "deletes", "effect": "Deny", "expression": "plan.deletes > 0"}],
    });
    object("PlanPolicy", "stories", &spec)
}

/// The entries of the provider's `faults.json`.
pub(super) fn faults(failure: Option<Run>) -> Vec<Value> {
    let operations: &[&str] = match failure {
        None => &[],
        Some(Run::Plan) => &["read", "plan_create", "plan_update"],
        Some(Run::Apply) => &["create", "update", "delete"],
    };
    let detail = canary::error_detail();
    let fault = |operation: &&str| json!({"op": operation, "summary": "Injected failure", "detail": detail});
    operations.iter().map(fault).collect()
}
