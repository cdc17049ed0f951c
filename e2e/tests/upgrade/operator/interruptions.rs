//! An interrupted apply continues under its approval, and a cancelled one stays stopped.

use anyhow::{Result, ensure};
use serde_json::json;

use super::plans::open_window;
use crate::{
    compare::assert_continued,
    support::{
        installation::is_true,
        items, text,
        user::{AUTHOR, REVIEWER},
    },
    upgrade::Upgrade,
};

/// The status links the pending plan to the approval of an apply that exceeded its timeout.
pub(super) fn check_continued(upgrade: &Upgrade) -> Result<()> {
    let name = "continued";
    open_window(upgrade, name)?;
    upgrade.check_stored_plan_applied(name)?;
    check_completed(upgrade, name)
}

/// The operator was killed during the apply, and left its lock and an encrypted journal.
pub(super) fn check_interrupted(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("interrupted", upgrade.cluster);
    let uncertain = json!([{"address": "time_sleep.slow[0]", "action": "create"}]);
    cluster.wait(name, "the uncertain change is reported", |workspace| {
        workspace["status"]["run"]["uncertain"] == uncertain
    })?;
    let (recorded, current) = upgrade.states(name)?;
    assert_eq!(current["resources"], recorded["resources"]);

    cluster
        .user(AUTHOR)
        .plugin("resolve interrupted time_sleep.slow[0] --absent")?;
    let workspace = cluster.wait(name, "the Operation awaits approval", |workspace| {
        is_true(workspace, "AwaitingApproval") && workspace["status"]["plan"]["kind"] == "Operation"
    })?;
    cluster
        .user(REVIEWER)
        .approve(name, text(&workspace["status"]["plan"]["digest"])?)?;
    check_completed(upgrade, name)
}

pub(super) fn check_cancelled(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("cancelled", upgrade.cluster);
    let workspace = cluster.get("workspace", name)?;
    ensure!(!is_true(&workspace, "Ready"), "{:#}", workspace["status"]);
    upgrade.check_state_unchanged(name)?;
    cluster.user(AUTHOR).plugin("reconcile cancelled")?;
    check_remaining_changes_applied(upgrade, name)
}

/// The remaining changes are applied under the recorded approval.
fn check_completed(upgrade: &Upgrade, name: &str) -> Result<()> {
    check_remaining_changes_applied(upgrade, name)?;
    let workspace = upgrade.cluster.get("workspace", name)?;
    let run = upgrade.apply_run(text(&workspace["status"]["lastAppliedPlan"])?)?;
    assert_eq!(
        run["spec"]["approval"]["continues"],
        upgrade.recorded("workspaces", name)?["spec"]["approval"]["approvedPlan"],
        "{name}"
    );
    Ok(())
}

fn check_remaining_changes_applied(upgrade: &Upgrade, name: &str) -> Result<()> {
    upgrade.cluster.wait_for(name, "Ready")?;
    let (recorded, current) = upgrade.states(name)?;
    assert_continued(recorded, &current);
    let address = "terraform_data.replaced";
    assert_ne!(
        current["resources"][address], recorded["resources"][address],
        "{name}"
    );
    assert_eq!(items(&current["resources"][address]).count(), 1, "{name}");
    assert_eq!(current["outputs"]["release"], "second", "{name}");
    Ok(())
}
