//! Records the files of a state, the holds of rejected previews, consents, released states, and a ledger with a backend's version.

use std::path::Path;

use anyhow::{Result, ensure};
use ashlar_testkit::{
    git_hosts::{DEFAULT_BRANCH, GitHost, MergeMethod},
    object_server::ObjectServer,
};
use serde_json::json;

use super::{
    KINDS, create_workspace, manual,
    pull_request::connect,
    release_again,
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
        pull_request::{PULL_REQUEST, WORKSPACE, propose_release, start_host},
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

/// The apply rewrites a file of the source. No file is kept, so only the name `src` is stored.
const UNKEPT: &str = r#"
variable "release" { default = "first" }
resource "terraform_data" "install" {
  triggers_replace = var.release
  provisioner "local-exec" { command = "echo installed > src/lock" }
}
data "archive_file" "function" {
  type        = "zip"
  source_dir  = "src"
  output_path = "function.zip"
}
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
    cluster.install_chart(&["allowLocalExec=true".to_owned()])?;
    let operator = cluster.start_operator()?;
    create_workspace(&cluster, "files", json!({"source": inline(FILES)}))?;
    let files = json!({"main.tf": UNKEPT, "src/lock": "committed"});
    create_workspace(
        &cluster,
        "unkept",
        json!({"source": {"inline": {"files": files}}}),
    )?;
    let limited = json!({
        "source": inline(SENSITIVE_PROVIDER),
        "plan": {"refresh": false},
        "outputs": {"shareWith": ["former"]},
    });
    create_workspace(&cluster, "limited", limited)?;
    record_released_states(&cluster)?;
    record_rejected_preview(&cluster)?;
    record_related_changes(&cluster)?;
    write(&output.join("backend.json"), record_ledger(&cluster, &server)?)?;
    for name in ["files", "unkept", "limited", "rejected", "ledger"] {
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

/// Merges a pull request whose first commit was rejected, and whose second one adds a resource.
///
/// The Workspace then gets an inline source with both changes, so that the test needs no Git host.
fn record_related_changes(cluster: &Installation) -> Result<()> {
    let host = start_host()?;
    connect(cluster, &host)?;
    cluster.approve(WORKSPACE)?;
    cluster.wait_for(WORKSPACE, "Ready")?;
    let preview_digest = |commit: &str| -> Result<_> {
        let mut request = cluster.wait_object(
            "PullRequest",
            PULL_REQUEST,
            "the commit has a preview",
            |request| request["status"]["workspaces"][0]["plan"]["headCommit"] == commit,
        )?;
        Ok(request["status"]["workspaces"][0]["plan"]["digest"].take())
    };
    let (number, first) = propose_release(&host)?;
    let spec = json!({
        "workspace": WORKSPACE,
        "pullRequest": PULL_REQUEST,
        "digest": preview_digest(&first)?,
        "decision": "Reject",
        "approver": REVIEWER,
    });
    cluster
        .user(REVIEWER)
        .create("PlanApproval", "first-commit", &spec)?;
    cluster.wait(WORKSPACE, "the rejection has a hold", |workspace| {
        workspace["status"]["holds"].is_array()
    })?;

    let added = named(&["added"]);
    let second = host.commit(
        "change",
        DEFAULT_BRANCH,
        &[("app/added.tf", Some(added.as_str()))],
    )?;
    preview_digest(&second)?;
    ensure!(
        host.merge(number, MergeMethod::Squash)?,
        "the host rejected the merge"
    );
    cluster.annotate(WORKSPACE, "ashlar.dev/requestedAt", "merged")?;
    let state = format!("tfstate-default-{WORKSPACE}");
    cluster.wait_object("Secret", &state, "the second commit has a hold", |secret| {
        let record = secret["metadata"]["annotations"]["ashlar.dev/record"].as_str();
        record.is_some_and(|record| record.contains("related:"))
    })?;

    let files = json!({"main.tf": named(&["base", "updated", "added"])});
    let source = json!({"git": null, "path": null, "inline": {"files": files}});
    cluster.patch(
        WORKSPACE,
        &json!({"spec": {"source": source, "pullRequests": null}}),
    )?;
    cluster.wait_for(WORKSPACE, "AwaitingApproval")?;
    cluster.kubectl(&["delete", "repository", "infra"]).map(drop)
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
