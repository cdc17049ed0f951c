//! The chart values that record authors and require a second person.

use std::process::Command;

use anyhow::{Result, ensure};
use ashlar_e2e::eventually;
use ashlar_testkit::{
    cluster::Cluster,
    layout, process,
    release::Release,
    tools::{self, Group, KubernetesVersion},
};
use serde_json::{Value, json};

use crate::team::{APP, Team, User, assert_fails};

const RECORD: &str = "approvals.recordAuthor=true";
const TWO_PERSON: &str = "approvals.twoPerson=true";
const FLUX: &str = "system:serviceaccount:flux-system:kustomize-controller";
const APPLY: &str = "apply --server-side --force-conflicts -f -";
const SYNC: &str = "apply --server-side --force-conflicts --field-manager=kustomize-controller -f -";

/// The Workspace `app` under the policy `Auto`. If `author` is given, the manifest has the annotation.
fn manifest(input: u32, author: Option<&str>) -> String {
    let module = format!("resource \"terraform_data\" \"a\" {{ input = {input} }}");
    let mut manifest = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": APP},
        "spec": {"source": {"inline": {"files": {"main.tf": module}}}, "approval": {"policy": "Auto"}},
    });
    if let Some(author) = author {
        manifest["metadata"]["annotations"] = json!({"ashlar.dev/author": author});
    }
    manifest.to_string()
}

fn recorded(workspace: &Value) -> String {
    let annotations = &workspace["metadata"]["annotations"];
    let values = ["ashlar.dev/author", "ashlar.dev/author-type"].map(|key| annotations[key].as_str());
    Vec::from_iter(values.into_iter().flatten()).join(" ")
}

/// The author that the API server would record if `user` created `manifest`.
fn dry_run(team: &Team, user: &str, manifest: &str) -> Result<String> {
    let created = team
        .user(user)
        .kubectl("create --dry-run=server -o json -f -", manifest)?;
    Ok(recorded(&serde_json::from_str(&created)?))
}

/// Returns once the mutating policy is in effect. The API server loads policies and schemas periodically.
fn start(prefix: &str, values: &[&str]) -> Result<Team> {
    let team = Team::new(prefix, values)?;
    team.grant(FLUX, "editor")?;
    eventually("authors are recorded", || {
        Ok(dry_run(&team, "author", &manifest(1, None)).is_ok_and(|author| author == "author User"))
    })?;
    Ok(team)
}

// Guards: admission record-author/annotations
#[test]
fn only_a_change_of_content_records_a_new_author() -> Result<()> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(());
    }
    let team = start("record", &[RECORD, "approvals.automationUsers={ci}"])?;
    team.grant("dave", "editor")?;
    team.grant("ci", "editor")?;
    let [author, dave, ci, flux] = ["author", "dave", "ci", FLUX].map(|name| team.user(name));
    let stored = || {
        team.namespace
            .workspace(APP)
            .map(|workspace| recorded(&workspace))
    };

    let forged = manifest(1, Some("bob"));
    assert_eq!(dry_run(&team, "author", &forged)?, "author User");
    let restored = team.namespace.bench.kubectl_with(
        &[
            "create",
            "--dry-run=server",
            "-o=json",
            "-n",
            &team.namespace.name,
            "-f",
            "-",
        ],
        &forged,
    )?;
    assert_eq!(recorded(&serde_json::from_str(&restored)?), "bob");

    author.kubectl(APPLY, &manifest(1, None))?;
    team.namespace.wait_reason(APP, "Applied")?;
    assert_eq!(stored()?, "author User");
    flux.kubectl(SYNC, &manifest(1, None))?;
    dave.plugin("suspend app")?;
    dave.plugin("reconcile app")?;
    dave.patch(json!({"spec": {"approval": {"policy": "Manual"}}}))?;
    dave.patch(json!({"metadata": {"annotations": null}}))?;
    dave.patch(json!({"metadata": {"annotations": {"ashlar.dev/author": "bob"}}}))?;
    assert_eq!(stored()?, "author User");

    dave.kubectl(APPLY, &manifest(2, Some("bob")))?;
    assert_eq!(stored()?, "dave User");
    flux.kubectl(SYNC, &manifest(3, None))?;
    assert_eq!(stored()?, format!("{FLUX} Automation"));
    ci.patch(json!({"spec": {"interval": "2h"}}))?;
    dave.patch(json!({"metadata": {"annotations": {"ashlar.dev/author-type": "User"}}}))?;
    assert_eq!(stored()?, "ci Automation");
    Ok(())
}

#[test]
fn every_change_needs_a_second_person() -> Result<()> {
    if KubernetesVersion::selected()?.skip_without_mutating_policies() {
        return Ok(());
    }
    let team = start("second", &[RECORD, TWO_PERSON])?;
    team.grant("author", "approver")?;
    let [author, bob, flux] = ["author", "bob", FLUX].map(|name| team.user(name));
    author.kubectl(APPLY, &manifest(1, None))?;
    let first = team.namespace.pending(APP, "")?;
    assert_fails(author.approve(&first), "the approver is an author of the change");
    team.wait_held("has 0 of 1 approvals", 0)?;
    bob.approve(&first)?;
    team.wait_applied(1)?;

    // Either approver may have written the commit that the controller applies.
    flux.kubectl(SYNC, &manifest(2, None))?;
    let second = team.namespace.pending(APP, &first)?;
    author.approve(&second)?;
    // The author could also commit a PlanApproval, so the controller cannot give the extra approval.
    team.grant(FLUX, "approver")?;
    assert_fails(flux.approve(&second), "the approver is an author of the change");
    team.wait_held("has 1 of 2 approvals", 1)?;
    bob.approve(&second)?;
    team.wait_applied(2)?;

    // The same holds for an Operation.
    team.grant(FLUX, "state-admin")?;
    let spec = json!({"workspace": APP, "type": "Taint", "address": "terraform_data.a", "requester": FLUX});
    let taint = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Operation", "metadata": {"name": "taint"}, "spec": spec});
    flux.kubectl("create -f -", &taint.to_string())?;
    author.approve(&team.namespace.pending(APP, &second)?)?;
    team.wait_held("has 1 of 2 approvals", 2).map(drop)
}

#[test]
fn the_author_of_an_unseen_edit_cannot_approve_alone() -> Result<()> {
    let team = Team::new("unseen", &[TWO_PERSON])?;
    team.grant("bob", "editor")?;
    let auto = || json!({"approval": {"policy": "Auto"}});
    team.user("author").write("1", auto())?;
    let first = team.namespace.pending(APP, "")?;
    team.wait_held("has 0 of 1 approvals", 0)?;

    let team = team.while_stopped(|namespace| {
        User::new(namespace, "bob").write("2", auto())?;
        User::new(namespace, "author").write("3", auto()).map(drop)
    })?;
    let second = team.namespace.pending(APP, &first)?;
    // The operator never saw bob's name, so it counts his approval and requires another.
    team.user("bob").approve(&second)?;
    team.wait_held("has 1 of 2 approvals", 0)?;
    team.user("carol").approve(&second)?;
    team.wait_applied(1).map(drop)
}

/// Needs its own control plane, because the shared one already has the CRDs.
#[test]
fn the_policy_is_installed_with_its_crd_and_adopted_by_an_upgrade() -> Result<()> {
    let (directory, tools) = (tempfile::tempdir()?, tools::build(&[Group::Kube, Group::Helm])?);
    let helm = tools.path("ASHLAR_HELM")?.to_owned();
    let cluster = Cluster::up(&directory.path().join("cluster"), &tools)?;
    let release = Release {
        helm,
        kubeconfig: cluster.kubeconfig(),
        namespace: "ashlar-system".to_owned(),
    };
    let upgrade = |value: &str| {
        process::output(
            Command::new(&release.helm)
                .args([
                    "upgrade",
                    "ashlar",
                    "charts/ashlar",
                    "--reuse-values",
                    "--set",
                    value,
                ])
                .args(["--namespace", &release.namespace])
                .current_dir(layout::root())
                .env("KUBECONFIG", &release.kubeconfig),
        )
    };
    let uid = || {
        process::output(
            cluster
                .kubectl()
                .args(["get", "planpolicies", "-o=jsonpath={..uid}"]),
        )
    };
    let check = || -> Result<()> {
        process::output(&mut release.install(&[TWO_PERSON.to_owned()]))?;
        let installed = uid()?;
        ensure!(!installed.is_empty(), "the installation created no PlanPolicy");
        upgrade(TWO_PERSON)?;
        ensure!(uid()? == installed, "the upgrade replaced the PlanPolicy");
        upgrade("approvals.twoPerson=false")?;
        ensure!(uid()?.is_empty(), "the PlanPolicy was not removed");
        Ok(())
    };
    let checked = check();
    cluster.destroy()?;
    checked
}
