//! Records outdated replicas with their ledgers, the hold after a recovery, kept files, and a plan with variable files.

use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::object_server::ObjectServer;
use serde_json::{Value, json};

use super::{KINDS, create_secret, create_workspace, encrypted, manual, release_again};
use crate::{
    cluster::inline,
    modules::BASIC,
    objects,
    support::{
        Build,
        installation::{Installation, is_true},
        interface::crd,
        user::AUTHOR,
        write,
    },
};

/// A plan does not store the value of `token`, so its apply reads the variable file again.
const FILES: &str = r#"
variable "release" { default = "first" }
variable "content" {}
variable "token" { ephemeral = true }
resource "terraform_data" "release" { input = var.release }
resource "local_file" "kept" {
  filename = "${path.module}/out/kept.txt"
  content  = var.content
}
"#;

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let server = ObjectServer::start()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&[])?;
    let operator = cluster.start_operator()?;
    create_endpoint(&cluster, &server)?;
    create_secret(
        &cluster,
        "state-keys",
        &format!("first={}", "test-only".repeat(4)),
    )?;
    for name in ["kept", "pending"] {
        let values = format!("content = {name:?}\ntoken = \"test-only\"\n");
        let source = json!({"inline": {"files": {"main.tf": FILES, "prod.tfvars": values}}});
        create_workspace(
            &cluster,
            name,
            json!({"source": source, "variableFiles": ["prod.tfvars"]}),
        )?;
    }
    record_recovery(&cluster, &server)?;
    for (name, state) in [("plain", json!({})), ("encrypted", encrypted())] {
        let object = replicate(&cluster, &server, name, state)?;
        write(&output.join(format!("{name}.json")), object)?;
    }
    server.set_unavailable(true);
    for name in ["plain", "encrypted"] {
        release_again(&cluster, name, json!({}))?;
        wait_for_replica(&cluster, name, "Ready", "Unreachable")?;
    }
    cluster.wait_for("kept", "Ready")?;
    release_again(&cluster, "pending", manual())?;
    cluster.pending_digest("pending")?;
    drop(operator);
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

/// Creates the ConfigMap from which Workspaces read the server's address.
pub(super) fn create_endpoint(cluster: &Installation, server: &ObjectServer) -> Result<()> {
    let endpoint = format!("--from-literal=url={}", server.url());
    cluster
        .kubectl(&["create", "configmap", "endpoint", &endpoint])
        .map(drop)
}

/// Creates a Workspace with a replica, and returns the replica's content after the first apply.
pub(super) fn replicate(
    cluster: &Installation,
    server: &ObjectServer,
    name: &str,
    mut state: Value,
) -> Result<String> {
    let config = json!({"bucket": "states", "key": name, "region": "eu-west-1", "max_retries": "0"});
    state["replica"] = json!({"type": "s3", "config": config, "allowPlaintext": true});
    let env = json!([
        {"name": "AWS_ACCESS_KEY_ID", "value": "test-access-key"},
        {"name": "AWS_SECRET_ACCESS_KEY", "value": "test-secret-key"},
        {"name": "AWS_ENDPOINT_URL_S3", "valueFrom": {"configMapKeyRef": {"name": "endpoint", "key": "url"}}},
    ]);
    let spec = json!({"source": inline(BASIC), "state": state, "env": env, "retryInterval": "1h"});
    create_workspace(cluster, name, spec)?;
    wait_for_replica(cluster, name, "Ready", "Current")?;
    let object = server.get(&format!("states/{name}"));
    Ok(String::from_utf8(object.context("the replica does not exist")?)?)
}

/// The state in a replica after another writer has applied a different release.
pub(super) fn foreign_state(replica: &str) -> Result<String> {
    let mut state: Value = serde_json::from_str(&replica.replace("first", "other"))?;
    state["serial"] = json!(50);
    Ok(state.to_string())
}

/// Recovers another writer's state, whose plan is an update. With disabled safeguards, the hold's reason alone enforces it.
fn record_recovery(cluster: &Installation, server: &ObjectServer) -> Result<()> {
    let name = "recovered";
    let object = replicate(cluster, server, name, json!({}))?;
    server.put("states/recovered", foreign_state(&object)?.into_bytes());
    cluster.patch(name, &json!({"spec": {"approval": {"safeguards": "Disabled"}}}))?;
    let spec = json!({"workspace": name, "type": "Recover", "requester": AUTHOR});
    cluster.user(AUTHOR).create("Operation", "recover", &spec)?;
    wait_for_replica(cluster, name, "AwaitingApproval", "Current")
}

pub(super) fn wait_for_replica(
    cluster: &Installation,
    name: &str,
    condition: &str,
    phase: &str,
) -> Result<()> {
    let expected = format!("{condition} is True and the replica is {phase}");
    cluster
        .wait(name, &expected, |workspace| {
            let status = &workspace["status"];
            is_true(workspace, condition) && status["replica"]["phase"] == phase && status["run"].is_null()
        })
        .map(drop)
}
