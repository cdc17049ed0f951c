//! Records the files of a state, the hold of a rejected preview, consents, released states, and a ledger with a backend's version.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::object_server::ObjectServer;
use serde_json::json;

use super::{
    KINDS, create_workspace, manual, release_again,
    replica::{create_endpoint, foreign_state, replicate, wait_for_replica},
    second_release,
};
use crate::{
    cluster::inline,
    modules::{named, with_backend},
    objects,
    support::{
        Build,
        installation::{Installation, is_true},
        interface::crd,
        user::REVIEWER,
        write,
    },
};

/// Creating the file again replaces the server.
const FILES: &str = r#"
resource "local_file" "inventory" {
  filename = "inventory.ini"
  content  = "first"
}
resource "terraform_data" "server" { triggers_replace = local_file.inventory.id }
"#;

/// The sensitive argument adds the stable part to the hash of the provider's inputs.
const SENSITIVE_PROVIDER: &str = r#"
provider "tls" {
  proxy { from_env = sensitive(false) }
}
resource "tls_private_key" "unused" {
  count     = 0
  algorithm = "ED25519"
}
resource "terraform_data" "base" {}
"#;

const SERVER: &str = r#"
variable "release" { default = "first" }
resource "terraform_data" "server" { triggers_replace = var.release }
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let server = ObjectServer::start()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let operator = cluster.start_operator()?;
    create_workspace(&cluster, "files", json!({"source": inline(FILES)}))?;
    let limited = json!({
        "source": inline(SENSITIVE_PROVIDER),
        "plan": {"refresh": false},
        "outputs": {"shareWith": ["former"]},
    });
    create_workspace(&cluster, "limited", limited)?;
    record_released_states(&cluster)?;
    record_rejected_preview(&cluster)?;
    write(&output.join("backend.json"), record_ledger(&cluster, &server)?)?;
    for name in ["files", "limited", "rejected", "ledger"] {
        cluster.wait(name, "the Workspace is idle", |workspace| {
            is_true(workspace, "Ready") && workspace["status"]["run"].is_null()
        })?;
    }
    drop(operator);
    objects::save(&cluster, &objects::list_with_owners(&cluster, KINDS)?, output)
}

/// Leaves two states that have only `terraform_data.a`. One was edited after the deletion of its Workspace.
fn record_released_states(cluster: &Installation) -> Result<()> {
    for (name, module) in [("unedited", named(&["a"])), ("edited", named(&["a", "b"]))] {
        create_workspace(cluster, name, json!({"source": inline(&module)}))?;
        cluster.wait_for(name, "Ready")?;
        cluster.kubectl(&["delete", "workspace", name, "--timeout=3m"])?;
    }
    cluster
        .state_command(&["rm", "--suffix", "edited", "terraform_data.b"])
        .map(drop)
}

/// Without a Git source, the operator reads PlanApprovals only while a plan is pending. That plan is withdrawn afterwards.
fn record_rejected_preview(cluster: &Installation) -> Result<()> {
    let name = "rejected";
    create_workspace(cluster, name, json!({"source": inline(SERVER)}))?;
    release_again(cluster, name, manual())?;
    cluster.pending_digest(name)?;
    let changes = json!({"delete": ["terraform_data.server"]}).to_string();
    let metadata = json!({"name": "rejection", "annotations": {"ashlar.dev/rejected-changes": changes}});
    let spec = json!({
        "workspace": name,
        "pullRequest": "infra-7",
        "digest": format!("sha256:{}", "c".repeat(64)),
        "decision": "Reject",
        "approver": REVIEWER,
    });
    cluster
        .user(REVIEWER)
        .create_with_metadata("PlanApproval", &metadata, &spec)?;
    cluster.wait(name, "the rejection has a hold", |workspace| {
        workspace["status"]["holds"].is_array()
    })?;
    let withdrawn = json!({"approval": {"policy": "Auto"}, "variables": null});
    cluster.patch(name, &json!({"spec": withdrawn}))
}

/// Moves the replica, and accepts another writer's state in the backend by approving a plan. Returns that state.
fn record_ledger(cluster: &Installation, server: &ObjectServer) -> Result<String> {
    let name = "ledger";
    create_endpoint(cluster, server)?;
    let foreign = foreign_state(&replicate(cluster, server, name, json!({}))?)?;
    server.put("states/backend", foreign.clone().into_bytes());
    let backend = json!({"bucket": "states", "key": "backend", "region": "eu-west-1", "max_retries": "0"});
    let spec = json!({
        "source": inline(&with_backend(r#""s3" {}"#)),
        "state": {"backend": {"config": backend}, "replica": {"config": {"key": "moved"}}},
        "variables": second_release(),
    });
    cluster.patch(name, &json!({"spec": spec}))?;
    cluster.approve(name)?;
    wait_for_replica(cluster, name, "Ready", "Current")?;
    Ok(foreign)
}
