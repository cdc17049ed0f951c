//! Plans keep their authors, the previews of dependents stay valid, and held messages are sent as one summary.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::{
    git_hosts::{DEFAULT_BRANCH, GitHost, MergeMethod, NewPullRequest, StandIn},
    receiver::Receiver,
};
use serde_json::{Value, json};

use super::{jobs, plans::check_still_pending};
use crate::{
    compare::ensure_contains,
    restore::restore,
    support::{
        Build,
        installation::Installation,
        interface::crd,
        items,
        pull_request::{PULL_REQUEST, WORKSPACE, preview, propose_outputs, start_host_with_dependent},
        text,
        user::{AUTHOR, REVIEWER},
    },
    upgrade::Upgrade,
};

pub(crate) fn check(build: &Build, fixture: &Path) -> Result<()> {
    let (host, receiver) = (start_host_with_dependent()?, Receiver::start()?);
    let cluster = Installation::without_chart(build)?;
    cluster.install_crd(&crd(build)?)?;
    let objects = restore(&cluster, fixture)?;
    cluster.install_chart(&["jobs.mode=optional".to_owned()])?;
    let upgrade = Upgrade::open(&cluster, fixture, objects)?;
    let secret = json!({"stringData": {"url": receiver.url("/hook")}});
    cluster.patch_object("secret", "hook", &secret)?;
    let request = upgrade.recorded("pullrequests", PULL_REQUEST)?;
    let (number, head) = propose_outputs(&host)?;
    assert_eq!(
        request["status"]["headCommit"], head,
        "the stand-in's commit IDs have changed"
    );
    let review = cluster.user(REVIEWER).plugin("plan edited")?;
    assert!(review.contains("forced by triggers_replace"), "{review}");
    let _runner = jobs::start_queued(&upgrade, ["job-to-plan"])?;
    check_request(&upgrade)?;

    let _operator = cluster.start_operator()?;
    check_report(&upgrade)?;
    check_summary(&upgrade, &receiver)?;
    check_edit(&upgrade)?;
    check_dependent_status(&upgrade)?;
    check_previews(&cluster, &host, &request)?;
    ensure!(
        host.merge(number, MergeMethod::Squash)?,
        "the host rejected the merge"
    );
    check_merge(&upgrade, &request)
}

fn attribution() -> Value {
    json!({"authors": [AUTHOR], "changedInputs": ["var.release"]})
}

/// With `history.plans: 1`, only the request's `retained_applied_plans` retains the earlier diff.
fn check_request(upgrade: &Upgrade) -> Result<()> {
    let name = "job-to-plan";
    let report = jobs::finish_queued(upgrade, name)?;
    assert!(report.contains("var.release"), "{report}");
    let status = upgrade.recorded_status(name)?;
    let diff = upgrade
        .cluster
        .get("plan", text(&status["plan"]["diff"]["name"])?)?;
    ensure!(diff.is_object(), "the Job has deleted the diff of the last apply");
    Ok(())
}

/// A Run has the name of its Job. The author comes from the request, and the changed inputs from the report.
fn check_report(upgrade: &Upgrade) -> Result<()> {
    let mut jobs = upgrade.recorded_list("jobs");
    let finished = jobs.find(|job| job["status"]["completionTime"].is_string());
    let name = text(&finished.context("the fixture has no finished Job")?["metadata"]["name"])?;
    let run = upgrade
        .cluster
        .wait_object("Run", name, "the Job has a Run", Value::is_object)?;
    assert_eq!(run["spec"]["attribution"], attribution());
    Ok(())
}

fn check_summary(upgrade: &Upgrade, receiver: &Receiver) -> Result<()> {
    let current = upgrade
        .cluster
        .wait_object("Notifier", "chat", "the outbox is empty", |notifier| {
            notifier["status"]["outbox"].is_null()
        })?;
    let titles = Vec::from_iter(
        receiver
            .requests()
            .iter()
            .map(|request| request.json()["text"].take()),
    );
    assert_eq!(titles, ["2 Workspaces in upgrade have applied a plan"]);
    // The operator has computed the hashes again. A different one would repeat the denial after a periodic check.
    let denial = |notifier: &Value| {
        let mut records = items(&notifier["status"]["workspaces"]).filter_map(Value::as_str);
        let record = records.find(|record| record.contains(" c=") && record.contains(" b="));
        anyhow::Ok(json!(Vec::from_iter(
            record.context("no denial is recorded")?.split(' ')
        )))
    };
    ensure_contains(
        &denial(&upgrade.recorded("notifiers", "chat")?)?,
        &denial(&current)?,
        "denial",
    )
}

/// If the hash of the spec differed from the one in `status.edits`, the reviewer would become an author.
fn check_edit(upgrade: &Upgrade) -> Result<()> {
    let (name, cluster) = ("edited", upgrade.cluster);
    check_still_pending(upgrade, name)?;
    cluster.user(REVIEWER).edit(name, &json!({"timeout": "20m"}))?;
    upgrade.replan(name, "AwaitingApproval")?;
    let digest = upgrade.recorded_digest(name)?;
    cluster.approve_digest(name, &digest)?;
    assert_eq!(upgrade.apply_run(&digest)?["spec"]["attribution"], attribution());
    Ok(())
}

fn check_dependent_status(upgrade: &Upgrade) -> Result<()> {
    let recorded = upgrade.recorded_status("known")?;
    let workspace = upgrade
        .cluster
        .wait("known", "the check has ended", |workspace| {
            workspace["status"]["nextRunAt"] != recorded["nextRunAt"] && workspace["status"]["run"].is_null()
        })?;
    let current = &workspace["status"];
    ensure_contains(&recorded["inputs"], &current["inputs"], "inputs")?;
    ensure_contains(
        &recorded["source"]["commit"],
        &current["source"]["commit"],
        "commit",
    )
}

/// The operator resets the outdated previews of all pull requests before it previews a new one.
fn check_previews(cluster: &Installation, host: &StandIn, recorded: &Value) -> Result<()> {
    host.commit("unrelated", DEFAULT_BRANCH, &[("README.md", Some("unrelated"))])?;
    let newer = format!(
        "infra-{}",
        host.open_pull_request(&NewPullRequest::new("unrelated"))?
    );
    cluster.wait_object("PullRequest", &newer, "the previews have ended", |request| {
        request["status"]["result"] == "Succeeded"
    })?;
    let current = cluster.get("pullrequest", PULL_REQUEST)?;
    for name in [WORKSPACE, "known", "unknown"] {
        for field in ["phase", "basis", "run"] {
            assert_eq!(
                preview(&current, name)[field],
                preview(recorded, name)[field],
                "{name}"
            );
        }
    }
    Ok(())
}

/// The recorded PlanApprovals apply the chain, except for the Workspace with the provisional preview.
fn check_merge(upgrade: &Upgrade, recorded: &Value) -> Result<()> {
    for name in [WORKSPACE, "known"] {
        let run = upgrade.apply_run(text(&preview(recorded, name)["plan"]["digest"])?)?;
        assert_eq!(run["spec"]["approval"]["approvers"][0]["username"], REVIEWER);
    }
    let cluster = upgrade.cluster;
    cluster.wait_for("unknown", "AwaitingApproval")?;
    cluster.wait_object(
        "PullRequest",
        PULL_REQUEST,
        "the outcome names the cause",
        |request| {
            text(&preview(request, "unknown")["outcome"]["message"])
                .is_ok_and(|message| message.contains("provisional"))
        },
    )?;
    upgrade.check_state_unchanged("unknown")
}
