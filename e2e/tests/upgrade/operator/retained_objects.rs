//! The deletion of an object that the state marks as retained still needs approval, and a preview forecasts that.

use std::path::Path;

use anyhow::Result;
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, NewPullRequest, StandIn};
use serde_json::{Value, json};

use crate::{
    restore::restore,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        items,
        pull_request::{PULL_REQUEST, WORKSPACE, preview, propose_deletion, start_host_with_retained_object},
        text,
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let host = start_host_with_retained_object()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    cluster.install_chart(&["jobs.mode=optional".to_owned()])?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;
    let request = upgrade.recorded("pullrequests", PULL_REQUEST)?;
    assert_eq!(
        request["status"]["headCommit"],
        propose_deletion(&host)?,
        "the stand-in's commit IDs have changed"
    );

    let _operator = cluster.start_operator()?;

    // No Job can start, so the hold comes from the recorded report.
    let workspace = cluster.wait_for("job-planned", "AwaitingApproval")?;
    assert_held(&workspace["status"]);
    upgrade.check_state_unchanged("job-planned")?;

    check_hold(&upgrade, "held")?;
    check_forecast(&cluster, &host, preview(&request, WORKSPACE))
}

#[track_caller]
fn assert_held(status: &Value) {
    let holds = Vec::from_iter(items(&status["holds"]).map(|hold| json!([hold["reason"], hold["changes"]])));
    let changes = json!({"delete": ["terraform_data.retained"]});
    assert_eq!(holds, [json!(["ObjectsRetained", changes])], "{status:#}");
}

/// A new plan finds the mark in the recorded state, and continues the recorded hold with its start time.
fn check_hold(upgrade: &Upgrade, name: &str) -> Result<()> {
    let status = upgrade.replan(name, "AwaitingApproval")?;
    assert_held(&status);
    assert_eq!(status["holds"], upgrade.recorded_status(name)?["holds"]);
    upgrade.check_state_unchanged(name)?;

    let digest = upgrade.recorded_digest(name)?;
    upgrade.cluster.approve_digest(name, &digest)?;
    upgrade.apply_run(&digest)?;
    let workspace = upgrade.cluster.wait_for(name, "Ready")?;
    assert_eq!(workspace["status"]["holds"], Value::Null);
    assert_eq!(upgrade.states(name)?.1["resources"], json!({}));
    Ok(())
}

/// The operator computes the forecasts of all pull requests together. Once a newer one has a forecast, the recorded preview
/// therefore has a new one too, whose hold comes from the recorded basis.
fn check_forecast(cluster: &Installation, host: &StandIn, recorded: &Value) -> Result<()> {
    assert!(
        text(&recorded["basis"])?.ends_with(";retained=01"),
        "{recorded:#}"
    );

    host.commit("newer", DEFAULT_BRANCH, &[("app/retained.tf", Some("locals {}"))])?;
    let newer = format!("infra-{}", host.open_pull_request(&NewPullRequest::new("newer"))?);
    cluster.wait_object("PullRequest", &newer, "the hold is forecast", |request| {
        forecasts_hold(preview(request, WORKSPACE))
    })?;

    let request = cluster.wait_object("PullRequest", PULL_REQUEST, "the hold is forecast", |request| {
        forecasts_hold(preview(request, WORKSPACE))
    })?;
    for field in ["basis", "run"] {
        assert_eq!(preview(&request, WORKSPACE)[field], recorded[field], "{field}");
    }
    Ok(())
}

/// Whether the forecast holds the deletion of the marked object, and not that of the ordinary one.
fn forecasts_hold(preview: &Value) -> bool {
    items(&preview["obstacles"]).any(|obstacle| {
        let message = obstacle["message"].as_str().unwrap_or_default();
        obstacle["reason"] == "ChangesHeld"
            && message.contains("delete terraform_data.retained")
            && !message.contains("terraform_data.ordinary")
    })
}
