//! Records what orders Workspaces and connects a state with its successor, the copy of its keys, and the purpose of a history entry.

use std::path::Path;

use anyhow::Result;
use serde_json::json;

use super::{KINDS, create_secret, create_workspace, encrypted, release_again};
use crate::{
    cluster::inline,
    modules::BASIC,
    objects,
    support::{
        Build,
        installation::{Installation, is_true},
        interface::crd,
    },
};

/// Only the objects of a provider are evidence of an earlier state.
const PROVIDER_OBJECT: &str = r#"
variable "release" { default = "first" }
resource "time_static" "created" {}
"#;

/// The first apply of the second release creates an object. Every apply of it fails, because the condition is unknown during planning.
const FAILING: &str = r#"
variable "release" { default = "first" }
resource "terraform_data" "base" {}
resource "terraform_data" "added" {
  count = var.release == "second" ? 1 : 0
}
resource "terraform_data" "failing" {
  count = var.release == "second" ? 1 : 0
  lifecycle {
    precondition {
      condition     = timestamp() == terraform_data.added[0].id
      error_message = "The second release always fails."
    }
  }
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    let operator = cluster.start_operator()?;
    record_handover(&cluster)?;
    record_evidence(&cluster)?;
    record_key_copy(&cluster)?;
    record_failure(&cluster)?;
    drop(operator);
    objects::save(&cluster, &objects::list_with_owners(&cluster, KINDS)?, output)
}

/// `app` depends on `old`, which is then renamed to `network`.
fn record_handover(cluster: &Installation) -> Result<()> {
    let mut spec = json!({"source": inline(BASIC), "deletionPolicy": "Destroy"});
    create_workspace(cluster, "old", spec.clone())?;
    let dependent = json!({"source": inline(BASIC), "dependsOn": [{"name": "old"}]});
    create_workspace(cluster, "app", dependent)?;
    cluster.wait_for("app", "Ready")?;
    spec["state"] = json!({"secretSuffix": "old"});
    create_workspace(cluster, "network", spec)?;
    cluster.kubectl(&["delete", "workspace", "old", "--timeout=3m"])?;
    cluster
        .wait("network", "the fallback plan is stored", |workspace| {
            is_true(workspace, "Ready") && workspace["status"]["fallbackPlan"].is_string()
        })
        .map(drop)
}

/// Leaves a retained state, and a Workspace with the annotation. Their settings differ only in `variables`.
fn record_evidence(cluster: &Installation) -> Result<()> {
    let mut spec = json!({"source": inline(PROVIDER_OBJECT)});
    create_workspace(cluster, "retained", spec.clone())?;
    cluster.wait_for("retained", "Ready")?;
    cluster.kubectl(&["delete", "workspace", "retained", "--timeout=3m"])?;
    spec["variables"] = json!([{"name": "release", "value": "marked"}]);
    create_workspace(cluster, "marked", spec)?;
    cluster
        .wait("marked", "the annotation is set", |workspace| {
            is_true(workspace, "Ready")
                && workspace["metadata"]["annotations"]["ashlar.dev/has-state"].is_string()
        })
        .map(drop)
}

fn record_key_copy(cluster: &Installation) -> Result<()> {
    create_secret(cluster, "state-keys", &format!("first={}", "test-only".repeat(4)))?;
    let spec = json!({"source": inline(BASIC), "state": encrypted()});
    create_workspace(cluster, "encrypted", spec)?;
    cluster.wait_for("encrypted", "Ready").map(drop)
}

fn record_failure(cluster: &Installation) -> Result<()> {
    let name = "failing";
    let spec = json!({"source": inline(FAILING), "retryInterval": "1h"});
    create_workspace(cluster, name, spec)?;
    release_again(cluster, name, json!({}))?;
    cluster
        .wait(name, "the apply has failed", |workspace| {
            let status = &workspace["status"];
            status["lastFailure"]["reason"] == "ApplyFailed"
                && status["state"]["resourceCount"] == 2
                && status["stateHistory"].is_array()
        })
        .map(drop)
}
