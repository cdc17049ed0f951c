//! Records the objects that the operator stores in a cluster.

use std::path::Path;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::{
    modules::{self, BASIC, CHANGES, CHUNKED, INTERRUPTED, NOTE, PATH, PLAN_FILES, PROVIDER},
    objects,
    support::{
        Build, decode,
        git::{CLUSTER_ADDRESS, GitServer},
        installation::Installation,
        interface::crd,
        poll,
    },
};

const KINDS: &str = "workspaces,secrets,leases";

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    let git = GitServer::start(build, CLUSTER_ADDRESS)?;
    git.commit("child", &[("main.tf", &modules::child("pinned"))], &[])?;
    let parent = modules::parent(&git.url("child"));
    git.commit(
        "root",
        &[
            ("live/main.tf", &format!("{BASIC}{CHANGES}{parent}")),
            ("live/note.txt", NOTE),
            ("live/run.sh", "#!/bin/sh\n"),
        ],
        &["live/run.sh"],
    )?;
    git.commit("gone", &[("main.tf", BASIC)], &[])?;
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    let operator = cluster.start_operator()?;
    cluster.kubectl(&[
        "create",
        "secret",
        "generic",
        "inputs",
        "--from-literal=password=from-secret",
    ])?;
    cluster.kubectl(&[
        "create",
        "configmap",
        "module",
        &format!("--from-literal=main.tf={BASIC}"),
    ])?;

    let inputs = json!([{"kind": "Secret", "name": "inputs"}]);
    let applied = [
        (
            "small",
            json!({"source": inline(BASIC), "variablesFrom": inputs, "outputs": {"secretRef": {"name": "outputs"}}}),
        ),
        ("chunked", json!({"source": inline(CHUNKED)})),
        (
            "backend",
            json!({"source": inline(&modules::with_backend("\"s3\" {}"))}),
        ),
        ("path", json!({"source": inline(&format!("{BASIC}{PATH}"))})),
        ("region-1", json!({"source": inline(BASIC)})),
        (
            "named",
            json!({"source": inline(BASIC), "terraformWorkspace": "staging", "state": {"secretSuffix": "custom"}}),
        ),
        ("pinned", json!({"source": inline(&parent)})),
        (
            "git-gone",
            json!({"source": {"git": {"url": git.url("gone")}}, "deletionPolicy": "Destroy"}),
        ),
        (
            "configmap-gone",
            json!({"source": {"configMapRef": {"name": "module"}}, "deletionPolicy": "Destroy"}),
        ),
    ];
    let changing = json!({"inline": {"files": {"main.tf": format!("{BASIC}{CHANGES}"), "note.txt": NOTE}}});
    let pending = [
        ("unapproved", json!({"source": changing})),
        (
            "approved",
            json!({"source": changing, "variablesFrom": inputs, "env": [{"name": "REGION", "value": "north"}]}),
        ),
        (
            "approved-git",
            json!({"source": {"git": {"url": git.url("root")}, "path": "live"}}),
        ),
    ];
    for (name, spec) in applied.iter().chain(&pending) {
        create(&cluster, name, "Auto", spec)?;
    }
    for (name, _) in &applied {
        cluster.wait_for(name, "Ready")?;
    }
    for (name, _) in &pending {
        plan_second_release(&cluster, name)?;
    }
    create(
        &cluster,
        "approved-first",
        "Manual",
        &json!({"source": inline(&format!("{BASIC}{PROVIDER}{PATH}"))}),
    )?;
    cluster.wait_for("approved-first", "AwaitingApproval")?;
    let pointer = decode(&cluster.get("secret", "tfstate-default-chunked")?["data"]["tfstate"])?;
    ensure!(
        pointer.starts_with(b"{"),
        "the large state fits in one Secret; enlarge CHUNKED"
    );

    create(
        &cluster,
        "interrupted",
        "Auto",
        &json!({"source": inline(INTERRUPTED)}),
    )?;
    poll("the journal contains the slow change", || {
        let secret = cluster.get("secret", "ashlar-journal-default-interrupted")?;
        let journal = decode(&secret["data"]["journal"]).unwrap_or_default();
        Ok(String::from_utf8(journal)?
            .contains("time_sleep.slow")
            .then_some(()))
    })?;
    drop(operator);

    for name in ["approved", "approved-git", "approved-first"] {
        cluster.approve(name)?;
    }
    cluster.kubectl(&["delete", "configmap", "module"])?;
    git.commit("child", &[("main.tf", &modules::child("newer"))], &[])?;
    git.save("child", output)?;
    git.save("root", output)?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

pub(crate) fn record_plan_files(build: &Build, output: &Path) -> Result<()> {
    let git = GitServer::start(build, CLUSTER_ADDRESS)?;
    git.commit(
        "root",
        &[("main.tf", PLAN_FILES), ("bootstrap", "#!/bin/sh\n")],
        &["bootstrap"],
    )?;
    let cluster = Installation::new(build)?;
    cluster.install_crd(&crd(build)?)?;
    let operator = cluster.start_operator()?;
    create(
        &cluster,
        "archive",
        "Auto",
        &json!({"source": {"git": {"url": git.url("root")}}}),
    )?;
    plan_second_release(&cluster, "archive")?;
    drop(operator);
    cluster.approve("archive")?;
    git.save("root", output)?;
    objects::save(&cluster, &objects::list(&cluster, KINDS)?, output)
}

pub(crate) fn inline(module: &str) -> Value {
    json!({"inline": {"files": {"main.tf": module}}})
}

pub(crate) fn create(cluster: &Installation, name: &str, policy: &str, spec: &Value) -> Result<()> {
    let mut spec = spec.clone();
    spec["approval"] = json!({"policy": policy});
    cluster.create("Workspace", &json!({"name": name}), &spec)
}

/// Waits for the first apply, then leaves a second plan pending.
fn plan_second_release(cluster: &Installation, name: &str) -> Result<()> {
    cluster.wait_for(name, "Ready")?;
    let spec =
        json!({"approval": {"policy": "Manual"}, "variables": [{"name": "release", "value": "second"}]});
    cluster.patch(name, &json!({"spec": spec}))?;
    cluster.wait_for(name, "AwaitingApproval").map(drop)
}
