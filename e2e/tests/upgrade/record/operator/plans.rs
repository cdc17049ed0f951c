//! Pending plans that are approved, not approved yet, withheld as a drift correction, or rejected.

use anyhow::Result;
use ashlar_e2e::reason;
use serde_json::{Value, json};

use super::{
    changing_source, closed_window, create_workspace, manual, release_again, second_release, secret_variables,
};
use crate::{
    cluster::inline,
    modules::{self, BASIC, CHANGES, NOTE, PROVIDER, SHARED},
    support::{
        git::GitServer,
        infrastructure::FILES,
        installation::{Installation, plan_digest},
        user::{AUTHOR, REVIEWER},
    },
};

/// A PlanPolicy requires an approval for the plans of this Workspace, from a user other than their author.
const UNDER_POLICY: &str = "approved-plugin";

pub(super) fn prepare(cluster: &Installation, git: &GitServer) -> Result<()> {
    git.commit(
        "root",
        &[
            ("README.md", "No module reads this file.\n"),
            ("contained/main.tf", &format!("{BASIC}{CHANGES}")),
            ("contained/note.txt", NOTE),
            ("live/main.tf", &format!("{BASIC}{CHANGES}{SHARED}")),
            ("live/note.txt", NOTE),
            ("shared/x.txt", "from outside"),
        ],
        &[],
    )?;
    create_references(cluster)?;
    let plain = json!({"source": changing_source("")});
    let with_inputs = json!({
        "source": changing_source(PROVIDER),
        "variablesFrom": secret_variables(),
        "env": [{"name": "REGION", "value": "north"}],
        "providers": {"configRefs": [{"name": "archive"}]},
    });
    let with_account = json!({"source": changing_source(""), "serviceAccountName": "terraform"});
    let shared = json!({"source": git_source(git, "live")});
    let pending = [
        ("approved-spec", &with_inputs),
        ("approved-manifest", &plain),
        ("approved-shared", &shared),
        ("pending-inline", &with_inputs),
        ("pending-account", &with_account),
        ("pending-git", &json!({"source": git_source(git, "contained")})),
        ("pending-shared-spec", &shared),
        ("pending-shared-plugin", &shared),
    ];
    for (name, spec) in pending.into_iter().chain([(UNDER_POLICY, &with_inputs)]) {
        create_workspace(cluster, name, spec.clone())?;
    }
    for (name, _) in pending {
        release_again(cluster, name, manual())?;
    }
    cluster.wait_for(UNDER_POLICY, "Ready")?;
    cluster
        .user(AUTHOR)
        .edit(UNDER_POLICY, &json!({"variables": second_release()}))?;
    for name in pending.map(|(name, _)| name).into_iter().chain([UNDER_POLICY]) {
        cluster.wait_for(name, "AwaitingApproval")?;
    }
    report_drift(cluster)?;
    reject(cluster, "rejected")
}

/// Approves plans after the operator has stopped, so that they remain pending.
pub(super) fn approve(cluster: &Installation) -> Result<()> {
    let reviewer = cluster.user(REVIEWER);
    cluster.approve("approved-spec")?;
    for name in [UNDER_POLICY, "approved-shared"] {
        reviewer.approve(name, &cluster.pending_digest(name)?)?;
    }
    let name = "approved-manifest";
    let spec = json!({"workspace": name, "digest": cluster.pending_digest(name)?, "approver": REVIEWER});
    reviewer.create("PlanApproval", name, &spec)
}

/// A directory of the repository `root`, with the shortest poll interval.
pub(super) fn git_source(git: &GitServer, path: &str) -> Value {
    json!({"git": {"url": git.url("root"), "interval": "30s"}, "path": path})
}

fn create_references(cluster: &Installation) -> Result<()> {
    cluster.kubectl(&["create", "serviceaccount", "terraform"])?;
    cluster.kubectl(&[
        "annotate",
        "serviceaccount",
        "terraform",
        "ashlar.dev/allow-workspaces=true",
    ])?;
    let config = json!({"provider": "hashicorp/archive", "env": [{"name": "ZONE", "value": "a"}]});
    cluster.create("ProviderConfig", &json!({"name": "archive"}), &config)?;
    let rule = json!({
        "name": "deletions",
        "effect": "RequireApproval",
        "expression": format!("workspace.name == '{UNDER_POLICY}' && plan.deletes > 0"),
        "require": {"excludeAuthor": true},
    });
    cluster.create(
        "PlanPolicy",
        &json!({"name": "review"}),
        &json!({"rules": [rule]}),
    )
}

pub(super) fn report_drift(cluster: &Installation) -> Result<()> {
    let name = "drift";
    let spec = json!({"source": inline(&modules::files(FILES)), "driftDetection": {"mode": "Report"}});
    create_workspace(cluster, name, spec)?;
    cluster.wait_for(name, "Ready")?;
    std::fs::remove_file(format!("{FILES}/deleted.txt"))?;
    cluster.user(AUTHOR).plugin("reconcile drift")?;
    cluster
        .wait(name, "the drift is reported", |workspace| {
            reason(workspace, "Ready").as_deref() == Some("DriftDetected")
        })
        .map(drop)
}

/// Rejects an automatically approved plan while a window delays it.
pub(super) fn reject(cluster: &Installation, name: &str) -> Result<()> {
    create_workspace(cluster, name, json!({"source": changing_source("")}))?;
    release_again(cluster, name, json!({"applyWindows": closed_window()}))?;
    let workspace = cluster.wait(name, "the window delays the plan", |workspace| {
        workspace["status"]["plan"]["standing"] == "Pending"
    })?;
    let digest = plan_digest(&workspace)?;
    cluster
        .user(REVIEWER)
        .plugin(&format!("reject {name} --digest {digest} --yes"))?;
    cluster
        .wait(name, "the plan is rejected", |workspace| {
            workspace["status"]["approval"]["state"] == "Rejected"
        })
        .map(drop)
}
