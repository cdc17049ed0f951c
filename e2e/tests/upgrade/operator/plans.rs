//! Pending plans keep their digests, and the decisions about them keep their effect.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::{
    compare::assert_second_release,
    support::{
        infrastructure::FILES,
        installation::{is_true, plan_digest},
        items, read, text,
        user::REVIEWER,
    },
    upgrade::Upgrade,
};

/// The values of a Run's `spec.approval.method` that a user can cause.
#[derive(Clone, Copy, Debug)]
enum Method {
    ApprovedPlan,
    PlanApproval,
}

/// The plugin shows the recorded diffs, Runs and logs.
pub(super) fn check_runs_and_diffs(upgrade: &Upgrade) -> Result<()> {
    let reviewer = upgrade.cluster.user(REVIEWER);
    let diff = reviewer.plugin("plan pending-inline")?;
    for expected in ["terraform_data.replaced", r#""first" -> "second""#] {
        ensure!(diff.contains(expected), "the diff lacks {expected}:\n{diff}");
    }
    let listed = reviewer.plugin("runs history")?;
    let mut lines = 0;
    for run in upgrade
        .recorded_list("runs")
        .filter(|run| run["spec"]["workspace"] == "history")
    {
        let name = text(&run["metadata"]["name"])?;
        ensure!(listed.contains(name), "Run {name} is not listed:\n{listed}");
        let log = reviewer.plugin(&format!("logs history --run {name}"))?;
        for line in items(&run["status"]["log"]) {
            ensure!(
                log.contains(text(line)?),
                "the log of Run {name} lacks {line}:\n{log}"
            );
            lines += 1;
        }
    }
    ensure!(lines > 0, "the fixture has no log");
    Ok(())
}

pub(super) fn check_approved(upgrade: &Upgrade) -> Result<()> {
    for (name, method) in [
        ("approved-spec", Method::ApprovedPlan),
        ("approved-manifest", Method::PlanApproval),
        ("approved-plugin", Method::PlanApproval),
        ("approved-shared", Method::PlanApproval),
    ] {
        check_second_release(upgrade, name, method)?;
    }
    Ok(())
}

pub(super) fn check_pending(upgrade: &Upgrade) -> Result<()> {
    let pending = [
        ("pending-inline", Method::PlanApproval),
        ("pending-account", Method::ApprovedPlan),
        ("pending-git", Method::ApprovedPlan),
    ];
    check_approvable(upgrade, &pending)
}

/// The module reads `../shared/x.txt`, so the recorded digests cover the whole repository.
pub(super) fn check_pending_shared(upgrade: &Upgrade) -> Result<()> {
    let pending = [
        ("pending-shared-spec", Method::ApprovedPlan),
        ("pending-shared-plugin", Method::PlanApproval),
    ];
    check_approvable(upgrade, &pending)?;
    for name in ["pending-shared-spec", "pending-shared-plugin", "approved-shared"] {
        assert_eq!(
            upgrade.states(name)?.1["outputs"]["shared"],
            "second from outside",
            "{name}"
        );
    }
    Ok(())
}

/// Under `Auto`, the correction of reported drift still needs an approval.
pub(super) fn check_drift(upgrade: &Upgrade) -> Result<()> {
    let (name, file) = ("drift", format!("{FILES}/deleted.txt"));
    let workspace = check_still_pending(upgrade, name)?;
    ensure!(is_true(&workspace, "Drifted"), "{:#}", workspace["status"]);
    ensure!(
        !std::fs::exists(&file)?,
        "the drift was corrected without an approval"
    );
    approve(upgrade, name, Method::PlanApproval)?;
    upgrade.check_stored_plan_applied(name)?;
    assert_eq!(read(file.as_ref())?, "deleted");
    Ok(())
}

/// The window is open, so only the rejection prevents the automatic apply.
pub(super) fn check_rejected(upgrade: &Upgrade) -> Result<()> {
    let name = "rejected";
    let workspace = check_still_pending(upgrade, name)?;
    assert_eq!(workspace["status"]["approval"]["state"], "Rejected");
    super::holds::check_held(upgrade, name, "ApprovalRejected")?;
    // The original inputs yield the original changes. Their digest is new, unless it already covered the provider settings.
    let is_same_digest = !upgrade.recorded_status(name)?["plan"]["basis"]["references"].is_null();
    upgrade.cluster.set_variable(name, "release", "second")?;
    let held = match is_same_digest {
        true => upgrade
            .cluster
            .wait(name, "the plan is rejected again", |workspace| {
                workspace["status"]["approval"]["state"] == "Rejected"
            })?,
        false => upgrade.cluster.wait_for(name, "AwaitingApproval")?,
    };
    assert_eq!(held["status"]["holds"][0]["reason"], "ApprovalRejected");
    upgrade
        .cluster
        .user(REVIEWER)
        .approve(name, &plan_digest(&held)?)?;
    upgrade.cluster.wait_for(name, "Ready")?;
    let (recorded, current) = upgrade.states(name)?;
    assert_second_release(recorded, &current);
    Ok(())
}

pub(super) fn open_window(upgrade: &Upgrade, name: &str) -> Result<()> {
    upgrade
        .cluster
        .patch(name, &json!({"spec": {"applyWindows": null}}))
}

fn check_approvable(upgrade: &Upgrade, pending: &[(&str, Method)]) -> Result<()> {
    for &(name, method) in pending {
        let workspace = check_still_pending(upgrade, name)?;
        ensure!(
            is_true(&workspace, "AwaitingApproval"),
            "{name}: {:#}",
            workspace["status"]
        );
        approve(upgrade, name, method)?;
    }
    pending
        .iter()
        .try_for_each(|&(name, method)| check_second_release(upgrade, name, method))
}

/// Waits for the periodic check that the restore made due. It must keep the plan, and apply nothing.
pub(super) fn check_still_pending(upgrade: &Upgrade, name: &str) -> Result<Value> {
    let due = upgrade.recorded_status(name)?["nextRunAt"].take();
    let workspace = upgrade
        .cluster
        .wait(name, "the pending plan is checked", |workspace| {
            workspace["status"]["nextRunAt"] != due && workspace["status"]["run"].is_null()
        })?;
    ensure!(
        plan_digest(&workspace)? == upgrade.recorded_digest(name)?
            && workspace["status"]["plan"]["standing"] == "Pending",
        "the recorded plan of Workspace {name} is no longer pending: {:#}",
        workspace["status"]
    );
    upgrade.check_state_unchanged(name)?;
    Ok(workspace)
}

/// Approves the recorded digest.
fn approve(upgrade: &Upgrade, name: &str, method: Method) -> Result<()> {
    let digest = upgrade.recorded_digest(name)?;
    match method {
        Method::ApprovedPlan => upgrade.cluster.approve_digest(name, &digest),
        Method::PlanApproval => upgrade.cluster.user(REVIEWER).approve(name, &digest),
    }
}

fn check_second_release(upgrade: &Upgrade, name: &str, method: Method) -> Result<()> {
    upgrade.check_stored_plan_applied(name)?;
    let (recorded, current) = upgrade.states(name)?;
    assert_second_release(recorded, &current);
    let run = upgrade.apply_run(&upgrade.recorded_digest(name)?)?;
    let approval = &run["spec"]["approval"];
    assert_eq!(approval["method"], format!("{method:?}"), "{name}");
    if matches!(method, Method::PlanApproval) {
        assert_eq!(approval["approvers"][0]["username"], REVIEWER, "{name}");
    }
    Ok(())
}
