//! An approval that a pull request received before the upgrade applies the plan after its merge.

use std::path::Path;

use anyhow::{Result, ensure};
use ashlar_testkit::git_hosts::{BOT, GitHost, MergeMethod};

use crate::{
    compare::assert_continued,
    interface::check_examples,
    restore::restore,
    support::{
        Build,
        installation::{Installation, is_true},
        interface::crd,
        poll,
        pull_request::{COMMENT_FILE, PULL_REQUEST, WORKSPACE, propose_release, start_host},
        read, text,
        user::REVIEWER,
    },
    upgrade::Upgrade,
};

/// Checks the case `pull-request` and the examples of a fixture set.
pub(crate) fn check(build: &Build, set: &Path) -> Result<()> {
    let fixture = set.join("pull-request");
    let host = start_host()?;
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, &fixture)?;
    cluster.install_chart(&[])?;
    let upgrade = Upgrade::open(&cluster, &fixture, objects)?;
    check_examples(&cluster, &set.join("interface"))?;

    let status = upgrade.recorded("pullrequests", PULL_REQUEST)?["status"].take();
    let (number, head) = propose_release(&host)?;
    assert_eq!(
        status["headCommit"], head,
        "the stand-in's commit IDs have changed"
    );
    let comment = read(&fixture.join(COMMENT_FILE))?;
    host.add_comment(number, BOT, &comment)?;
    let show = format!("plan {WORKSPACE} --pull-request {number}");
    let diff = cluster.user(REVIEWER).plugin(&show)?;
    ensure!(
        diff.contains(r#""first" -> "second""#),
        "the diff lacks the update:\n{diff}"
    );

    // The operator would preview an open pull request again, which would hide that it had rejected the recorded MAC.
    ensure!(
        host.merge(number, MergeMethod::Squash)?,
        "the host rejected the merge"
    );
    let _operator = cluster.start_operator()?;
    check_applied(&upgrade, text(&status["workspaces"][0]["plan"]["digest"])?)?;
    cluster.wait_object("PullRequest", PULL_REQUEST, "the apply is recorded", |request| {
        request["status"]["workspaces"][0]["outcome"]["phase"] == "Applied"
    })?;
    let comments = poll("the merge is reported in a comment", || {
        let comments = host.comments(number)?;
        let is_reported = comments.iter().any(|current| current.text != comment);
        Ok(is_reported.then_some(comments))
    })?;
    assert_eq!(comments.len(), 1, "{comments:#?}");
    Ok(())
}

/// The plan after the merge has the preview's digest, and the recorded PlanApproval approves it.
fn check_applied(upgrade: &Upgrade, digest: &str) -> Result<()> {
    let expected = format!("the previewed plan {digest} is applied");
    upgrade.cluster.wait(WORKSPACE, &expected, |workspace| {
        is_true(workspace, "Ready") && workspace["status"]["lastAppliedPlan"] == digest
    })?;
    let run = upgrade.apply_run(digest)?;
    let approval = &run["spec"]["approval"];
    assert_eq!(approval["method"], "PlanApproval");
    assert_eq!(approval["approvers"][0]["username"], REVIEWER);
    let (recorded, current) = upgrade.states(WORKSPACE)?;
    assert_continued(recorded, &current);
    assert_eq!(current["outputs"]["release"], "second");
    Ok(())
}
