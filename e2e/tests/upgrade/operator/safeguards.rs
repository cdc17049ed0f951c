//! The files of a state, the holds of rejected previews, consents, released states and the ledger keep their effect.

use std::path::Path;

use anyhow::{Context, Result};
use ashlar_testkit::object_server::ObjectServer;
use serde_json::{Value, json};

use super::{fleet::record_of, states::restore_from_backup};
use crate::{
    restore::restore,
    support::{
        Build,
        installation::{Installation, is_true},
        interface::crd,
        members,
        pull_request::WORKSPACE,
        read, text,
        user::REVIEWER,
    },
    upgrade::Upgrade,
};

/// The released states lack `terraform_data.b`.
const MODULE: &str = r#"
resource "terraform_data" "a" {}
resource "terraform_data" "b" {}
"#;
const BACKEND: &str = "states/backend";

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    cluster.install_chart(&["allowLocalExec=true".to_owned()])?;
    let upgrade = Upgrade::open(&cluster, fixture, restore(&cluster, fixture)?)?;
    let server = ObjectServer::start()?;
    server.put(BACKEND, read(&fixture.join("backend.json"))?.into_bytes());
    cluster.patch_object("configmap", "endpoint", &json!({"data": {"url": server.url()}}))?;
    edit_workspaces(&upgrade)?;
    let _operator = cluster.start_operator()?;

    check_files(&upgrade)?;
    check_unkept_files(&upgrade)?;
    check_hashes_and_consents(&upgrade)?;
    check_rejected_preview(&upgrade)?;
    check_related_changes(&upgrade)?;
    check_released_states(&upgrade)?;
    check_ledger(&upgrade, &server)
}

/// Leaves the state record as the only sign of a consent and of a rejection, and the ledger as that of the replica's location.
fn edit_workspaces(upgrade: &Upgrade) -> Result<()> {
    let cluster = upgrade.cluster;
    cluster.patch(
        "limited",
        &json!({"spec": {"outputs": {"shareWith": ["current"]}}}),
    )?;
    cluster.kubectl(&["delete", "planapproval", "rejection"])?;
    restore_from_backup(upgrade, "rejected")?;
    let state = json!({"replica": {"config": {"key": "ledger"}}});
    cluster.patch("ledger", &json!({"spec": {"state": state}}))?;
    let spec = json!({"source": {"inline": {"files": {"main.tf": MODULE}}}, "approval": {"policy": "Auto"}});
    for name in ["unedited", "edited"] {
        cluster.create("Workspace", &json!({"name": name}), &spec)?;
    }
    Ok(())
}

/// Returns the recorded state record, and the one after a plan without changes. That plan drops any field that it cannot read.
fn records_after_plan(upgrade: &Upgrade, name: &str) -> Result<(Value, Value)> {
    upgrade.check_no_changes(name)?;
    let secret = format!("tfstate-default-{name}");
    Ok((
        record_of(&upgrade.recorded("secrets", &secret)?)?,
        record_of(&upgrade.cluster.get("secret", &secret)?)?,
    ))
}

/// A plan without changes removes the hash of the files if it computes another one.
fn check_files(upgrade: &Upgrade) -> Result<()> {
    let name = "files";
    let (recorded, current) = records_after_plan(upgrade, name)?;
    assert!(recorded["baseline"]["files"].is_string(), "{recorded:#}");
    assert_eq!(current["baseline"]["files"], recorded["baseline"]["files"]);
    let workspace = upgrade.cluster.get("workspace", name)?;
    assert_eq!(workspace["status"]["holds"], Value::Null);
    Ok(())
}

/// The entry has nothing but the name of a directory. An apply writes it again unless it reads the same name.
fn check_unkept_files(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("unkept", upgrade.cluster);
    let recorded = upgrade
        .recorded_list("secrets")
        .find(|secret| {
            secret["metadata"]["ownerReferences"][0]["name"] == "tfstate-default-unkept"
                && secret["data"]["manifest"].is_string()
        })
        .context("the fixture has no entry for the files that were not kept")?;
    let earlier = upgrade.recorded_status(name)?["lastAppliedPlan"].take();
    cluster.set_variable(name, "release", "second")?;
    cluster.wait(name, "the second release is applied", |workspace| {
        is_true(workspace, "Ready") && workspace["status"]["lastAppliedPlan"] != earlier
    })?;
    let current = cluster.get("secret", text(&recorded["metadata"]["name"])?)?;
    assert_eq!(current["data"], recorded["data"]);
    Ok(())
}

/// A plan without a refresh replaces a hash that it does not recognize with `unverified`.
fn check_hashes_and_consents(upgrade: &Upgrade) -> Result<()> {
    let (recorded, current) = records_after_plan(upgrade, "limited")?;
    let hashes = &recorded["baseline"]["providers"];
    let has_suffixes = members(hashes)
        .filter_map(|(_, hash)| hash.as_str())
        .any(|hash| hash.contains('.') && hash.contains('@'));
    assert!(has_suffixes, "{hashes:#}");
    assert_eq!(&current["baseline"]["providers"], hashes);
    assert_eq!(current["sharedWith"], json!(["current", "former"]));
    Ok(())
}

/// A plan without changes would end the hold of any other rejection.
fn check_rejected_preview(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("rejected", upgrade.cluster);
    let holds = upgrade.recorded_status(name)?["holds"].take();
    assert_eq!(holds[0]["earlierRequests"], json!(["preview:infra-7/rejection"]));
    let status = upgrade.replan(name, "Ready")?;
    assert_eq!(status["plan"]["standing"], "Empty");
    assert_eq!(status["holds"], holds);

    cluster.set_variable(name, "release", "third")?;
    assert_eq!(
        cluster.wait_for(name, "AwaitingApproval")?["status"]["holds"],
        holds
    );
    upgrade.check_state_unchanged(name)
}

/// The PullRequest is gone, so only the stored request connects the hold of the second commit with the rejection.
fn check_related_changes(upgrade: &Upgrade) -> Result<()> {
    let cluster = upgrade.cluster;
    let holds = upgrade.recorded_status(WORKSPACE)?["holds"].take();
    assert_eq!(
        holds[1]["earlierRequests"],
        json!(["related:preview:infra-1/first-commit"])
    );
    assert_eq!(upgrade.replan(WORKSPACE, "AwaitingApproval")?["holds"], holds);
    cluster
        .user(REVIEWER)
        .plugin(&format!("dismiss {WORKSPACE} --yes"))?;
    cluster
        .wait(WORKSPACE, "the dismissal has ended both holds", |workspace| {
            workspace["status"]["holds"].is_null()
        })
        .map(drop)
}

/// Both plans create the same object. Only the recorded version of each state shows which plan undoes an edit.
fn check_released_states(upgrade: &Upgrade) -> Result<()> {
    let edited = upgrade.cluster.wait_for_outcome("edited")?["status"].take();
    assert_eq!(edited["holds"][0]["reason"], "StateEdited", "{edited:#}");
    upgrade.check_state_unchanged("edited")?;
    let unedited = upgrade.cluster.wait_for_outcome("unedited")?["status"].take();
    assert_eq!(unedited["state"]["resourceCount"], 2, "{unedited:#}");
    Ok(())
}

/// The replica returns to its first location, so the ledger's versions do not show a move. They also lack the backend's version.
fn check_ledger(upgrade: &Upgrade, server: &ObjectServer) -> Result<()> {
    let (name, cluster) = ("ledger", upgrade.cluster);
    let workspace = cluster.wait(name, "the replica has moved back", |workspace| {
        let replica = &workspace["status"]["replica"];
        replica["location"] == "s3://states/ledger" && replica["phase"] == "Current"
    })?;
    assert_eq!(
        workspace["status"]["replica"]["formerLocation"],
        "s3://states/moved"
    );

    upgrade.check_no_changes(name)?;
    let requests = server.requests();
    assert!(requests.iter().any(|(_, path)| path == BACKEND), "{requests:?}");
    assert_eq!(cluster.get("workspace", name)?["status"]["holds"], Value::Null);
    Ok(())
}
