//! States with a record, a history, completed and pending Operations, retained inputs, or a deleted namespace.

use anyhow::Result;
use serde_json::json;

use super::{
    changing_source, create_secret, create_workspace, encrypted, manual, release_again, secret_variables,
};
use crate::{
    cluster::{create, inline},
    modules::{self, BASIC},
    support::{
        git::GitServer,
        infrastructure::DIRECTORY,
        installation::{Installation, is_true, manifest},
        items, poll,
        user::AUTHOR,
    },
};

pub(super) fn record(cluster: &Installation, git: &GitServer) -> Result<()> {
    record_one_time_requests(cluster, git)?;
    record_history(cluster)?;
    record_retained_inputs(cluster)?;
    record_operations(cluster)?;
    record_moved_state(cluster)
}

/// Leaves the stored pins and copies as the only way to the recorded inputs.
pub(super) fn remove_inputs(cluster: &Installation, git: &GitServer) -> Result<()> {
    git.commit("child", &[("main.tf", &modules::child("newer"))], &[])?;
    cluster
        .kubectl(&[
            "delete",
            "configmap/retained",
            "secret/retained",
            "secret/kiln",
            "providerconfig/kiln",
        ])
        .map(drop)
}

/// Fills every field of the state record.
fn record_one_time_requests(cluster: &Installation, git: &GitServer) -> Result<()> {
    let name = "backup";
    git.commit("child", &[("main.tf", &modules::child("pinned"))], &[])?;
    let source = |constraint| inline(&(modules::pot(name, constraint) + &modules::parent(&git.url("child"))));
    let annotations =
        json!({"ashlar.dev/upgradeModules": "handled", "ashlar.dev/upgradeProviders": "handled"});
    let spec = json!({
        "source": source("0.9.0"),
        "env": [{"name": "KILN_DIR", "value": DIRECTORY}],
        "history": {"runs": 1, "plans": 1, "states": 0},
    });
    cluster.create(
        "Workspace",
        &json!({"name": name, "annotations": annotations}),
        &spec,
    )?;
    cluster.approve(name)?;
    cluster.wait_for(name, "Ready")?;
    let spec = json!({"source": source(">= 0.9.0"), "approval": {"policy": "Auto"}, "plan": {"replace": ["kiln_pot.pot"]}});
    cluster.patch(name, &json!({"spec": spec}))?;
    cluster.wait_for(name, "Ready")?;
    cluster.patch(
        name,
        &json!({"spec": {"plan": {"invoke": ["action.kiln_fire.once"]}}}),
    )?;
    cluster
        .wait(name, "the action is invoked", |workspace| {
            let status = &workspace["status"];
            is_true(workspace, "Ready")
                && status["invoked"].is_array()
                && status["plan"]["standing"] == "Empty"
        })
        .map(drop)
}

fn record_history(cluster: &Installation) -> Result<()> {
    let name = "history";
    let spec = json!({
        "source": changing_source(""),
        "variablesFrom": secret_variables(),
        "state": encrypted(),
        "outputs": {"secretRef": {"name": "outputs"}, "configMapRef": {"name": "outputs"}, "labels": {"team": "a"}},
    });
    create(cluster, name, "Auto", &spec)?;
    release_again(cluster, name, json!({}))?;
    cluster
        .wait(name, "the first release is in the history", |workspace| {
            is_true(workspace, "Ready") && items(&workspace["status"]["stateHistory"]).count() > 0
        })
        .map(drop)
}

/// The provider finds its objects only with the Secret of a ProviderConfig.
fn record_retained_inputs(cluster: &Installation) -> Result<()> {
    let name = "retained";
    create_secret(cluster, "kiln", &format!("directory={DIRECTORY}"))?;
    create_secret(cluster, name, "password=from-secret")?;
    let module = format!("--from-literal=main.tf={}", modules::pot(name, "1.0.0"));
    cluster.kubectl(&["create", "configmap", name, &module])?;
    let variable =
        json!({"name": "KILN_DIR", "valueFrom": {"secretKeyRef": {"name": "kiln", "key": "directory"}}});
    let config = json!({"provider": "forge.test/studio/kiln", "env": [variable]});
    cluster.create("ProviderConfig", &json!({"name": "kiln"}), &config)?;
    let spec = json!({
        "source": {"configMapRef": {"name": name}},
        "providers": {"configRefs": [{"name": "kiln"}]},
        "env": [{"name": "PASSWORD", "valueFrom": {"secretKeyRef": {"name": name, "key": "password"}}}],
        "deletionPolicy": "Destroy",
    });
    create_workspace(cluster, name, spec)?;
    cluster.wait_for(name, "Ready").map(drop)
}

/// Completes one Operation, and leaves the plan of another one pending.
fn record_operations(cluster: &Installation) -> Result<()> {
    let (name, author) = ("operation", cluster.user(AUTHOR));
    let source = |names| inline(&modules::named(names));
    create_workspace(
        cluster,
        name,
        json!({"source": source(&["base", "forgotten", "old"])}),
    )?;
    cluster.wait_for(name, "Ready")?;
    cluster.patch(
        name,
        &json!({"spec": {"suspend": true, "source": source(&["base", "new"])}}),
    )?;
    let spec = json!({"workspace": name, "type": "StateRemove", "requester": AUTHOR, "address": "terraform_data.forgotten"});
    author.create("Operation", "completed", &spec)?;
    poll("the Operation has succeeded", || {
        Ok((cluster.get("operation", "completed")?["status"]["phase"] == "Succeeded").then_some(()))
    })?;
    cluster.patch(name, &json!({"spec": manual()}))?;
    author.plugin("state mv operation terraform_data.old terraform_data.new")?;
    cluster.wait_for(name, "AwaitingApproval").map(drop)
}

/// The operator moves the state of a deleted namespace to its own namespace.
fn record_moved_state(cluster: &Installation) -> Result<()> {
    let namespace = "--namespace=deleted";
    cluster.kubectl(&["create", "namespace", "deleted"])?;
    let spec = json!({"source": inline(BASIC), "approval": {"policy": "Auto"}});
    cluster.submit(
        &["create", namespace],
        &manifest("Workspace", &json!({"name": "moved"}), &spec),
    )?;
    cluster.kubectl(&[
        "wait",
        namespace,
        "workspace/moved",
        "--for=condition=Ready",
        "--timeout=3m",
    ])?;
    cluster
        .kubectl(&["delete", "namespace", "deleted", "--timeout=5m"])
        .map(drop)
}
