//! The gauges of a Workspace over sequences of statuses.

use ashlar_api::{Basis, WorkspaceSpec};
use serde_json::{Value, json};

use super::*;

fn at(minute: i64) -> Timestamp {
    Timestamp::from_second(minute * 60).unwrap()
}

/// A Workspace with a pending plan at some minute. Each of the words in `description` is a condition in the form
/// `Type:Status:Reason`, or one of `approval=STATE`, `run=PHASE`, `failures=COUNT` and `plan=STANDING`.
fn workspace(description: &str, minute: i64) -> Workspace {
    let mut status = json!({"plan": {
        "digest": "a", "kind": "Apply", "standing": "Pending", "createdAt": at(0),
        "summary": PlanSummary::default(), "basis": Basis::default(),
    }});
    let mut conditions = Vec::new();
    for word in description.split(' ') {
        match Vec::from_iter(word.split([':', '=']))[..] {
            ["approval", state] => status["approval"] = json!({"state": state}),
            ["run", phase] => status["run"] = json!({"phase": phase, "startedAt": at(minute)}),
            ["failures", count] => status["failures"] = json!(count.parse::<i32>().unwrap()),
            ["plan", standing] => status["plan"]["standing"] = json!(standing),
            [type_, value, reason] => conditions.push(json!({
                "type": type_, "status": value, "reason": reason, "message": "", "lastTransitionTime": at(minute),
            })),
            _ => panic!("{word} is malformed"),
        }
    }
    status["conditions"] = json!(conditions);
    with_status(status)
}

fn with_status(status: Value) -> Workspace {
    let mut workspace = Workspace::new("app", WorkspaceSpec::default());
    workspace.metadata.namespace = Some("team".to_owned());
    workspace.status = Some(serde_json::from_value(status).unwrap());
    workspace
}

fn values(gauges: &WorkspaceGauges, name: &str, minute: i64) -> Vec<i64> {
    let gauge = GAUGES.iter().find(|gauge| gauge.name == name).unwrap();
    let summaries = gauges.summaries.lock();
    let samples = (gauge.samples)(&summaries[&key("team", "app")], at(minute));
    samples.into_iter().map(|(_, value)| value).collect()
}

/// The problem with its age, and the other gauges of `Ongoing` that are not 0. Times are in minutes.
fn describe(gauges: &WorkspaceGauges, minute: i64) -> String {
    let mut words = Vec::new();
    if let [(reason, Some(since))] = gauges.problems.reported()[..] {
        words.push(format!("{reason}={}", at(minute).duration_since(since).as_mins()));
    }
    if values(gauges, "ashlar_stalled", minute) == [1] {
        words.push("stalled".to_owned());
    }
    for (word, name) in [
        ("approval", "ashlar_awaiting_approval_seconds"),
        ("lock", "ashlar_lock_wait_seconds"),
    ] {
        match values(gauges, name, minute)[0] {
            0 => {}
            seconds => words.push(format!("{word}={}", seconds / 60)),
        }
    }
    words.join(" ")
}

/// Each step is a minute, a status, and the expected result of [`describe`]. That result must come from a replica whose
/// CRD drops `status.internal`, and also from a new replica that has only the stored status.
#[track_caller]
fn check(steps: &[(i64, &str, &str)]) {
    let without_record = WorkspaceGauges::default();
    let mut record = Ongoing::default();

    for &(minute, description, expected) in steps {
        let mut workspace = workspace(description, minute);
        without_record.observe(&workspace, at(minute));
        assert_eq!(
            describe(&without_record, minute),
            expected,
            "in memory at {minute}"
        );

        record = ongoing::advance(&record, StatusView::of(&workspace), at(minute));
        Bookkeeping::update(workspace.status.as_mut().unwrap(), |facts| {
            facts.ongoing = record.clone()
        });
        let restarted = WorkspaceGauges::default();
        restarted.observe(&workspace, at(minute));
        assert_eq!(
            describe(&restarted, minute),
            expected,
            "after a restart at {minute}"
        );
    }
}

const AWAITING: &str = "Ready:False:AwaitingApproval AwaitingApproval:True:ManualApproval approval=Pending";

// Guards: guarantee an-alert-lasts-as-long-as-its-problem
#[test]
fn a_problem_lasts_through_retries_and_changes_of_its_reason() {
    check(&[
        (0, "Ready:False:PlanFailed failures=1", "PlanFailed=0"),
        (
            1,
            "Ready:Unknown:Planning run=Planning failures=1",
            "PlanFailed=1",
        ),
        (
            2,
            "Ready:False:ApplyFailed Applied:False:ApplyFailed failures=2",
            "ApplyFailed=2",
        ),
        (
            4,
            "Ready:Unknown:Planning Applied:False:ApplyFailed failures=2",
            "ApplyFailed=4",
        ),
        (
            5,
            "Ready:Unknown:Applying Applied:False:ApplyFailed run=Applying failures=2",
            "ApplyFailed=5",
        ),
        (
            6,
            "Ready:False:Unreadable Applied:False:ApplyFailed",
            "Unreadable=6",
        ),
        (7, "Ready:False:Frozen Applied:False:ApplyFailed", "ApplyFailed=7"),
        (8, "Ready:True:Applied plan=Applied", ""),
        (9, "Ready:False:OutputsFailed", "OutputsFailed=0"),
        (10, "Ready:Unknown:Applying run=Applying", "OutputsFailed=1"),
        (11, "Ready:False:UpdateUnconfirmed", "UpdateUnconfirmed=2"),
        (12, "Ready:Unknown:Applying run=Applying", "UpdateUnconfirmed=3"),
        (13, "Ready:Unknown:Suspended", ""),
    ]);
}

#[test]
fn a_denial_lasts_until_a_plan_passes_the_gate() {
    check(&[
        (
            0,
            "Ready:False:PolicyDenied Stalled:True:PolicyDenied",
            "PolicyDenied=0 stalled",
        ),
        (1, "Ready:Unknown:Fetching", "PolicyDenied=1 stalled"),
        (2, "Ready:Unknown:Planning run=Planning", "PolicyDenied=2 stalled"),
        (50, "Ready:Unknown:CheckPending", "PolicyDenied=50 stalled"),
        (51, "Ready:Unknown:Applying run=Applying", ""),
    ]);
}

#[test]
fn only_a_prompt_first_retry_of_an_apply_suspends_its_problem() {
    let failed = "Ready:False:ApplyFailed Applied:False:ApplyFailed failures=1";
    let retry = "Ready:Unknown:Applying Applied:False:ApplyFailed run=Applying failures=1";

    check(&[
        (0, failed, "ApplyFailed=0"),
        (1, retry, ""),
        (90, failed, "ApplyFailed=90"),
    ]);
    check(&[(0, failed, "ApplyFailed=0"), (45, retry, "ApplyFailed=45")]);
}

#[test]
fn a_wait_for_a_dependency_ends_when_a_plan_starts() {
    check(&[
        (0, "Ready:False:DependencyNotReady", "DependencyNotReady=0"),
        (1, "Ready:Unknown:Fetching", "DependencyNotReady=1"),
        (2, "Ready:Unknown:Planning", ""),
    ]);
}

// Guards: guarantee an-alert-lasts-as-long-as-its-problem
#[test]
fn the_wait_for_approval_lasts_until_none_is_needed() {
    check(&[
        (0, AWAITING, ""),
        (1, "Ready:Unknown:Planning approval=Superseded", "approval=1"),
        (
            2,
            "Ready:False:PlanFailed approval=Superseded",
            "PlanFailed=0 approval=2",
        ),
        (
            3,
            "Ready:Unknown:CheckPending approval=NotRequired",
            "PlanFailed=1 approval=3",
        ),
        (4, "Ready:Unknown:Suspended approval=Pending", "approval=4"),
        (5, AWAITING, "approval=5"),
    ]);

    for (end, expected) in [
        ("Ready:False:Frozen approval=Approved", ""),
        ("Ready:Unknown:Applying approval=NotRequired", ""),
        ("Ready:True:NoChanges plan=Empty approval=Superseded", ""),
        ("Ready:True:DriftDetected approval=Pending", ""),
        ("Ready:True:NoChanges approval=Pending", ""),
        (
            "Ready:False:ApprovalRejected approval=Rejected",
            "ApprovalRejected=0",
        ),
    ] {
        check(&[
            (0, AWAITING, ""),
            (1, end, expected),
            (2, AWAITING, ""),
            (3, AWAITING, "approval=1"),
        ]);
    }
}

#[test]
fn a_lock_wait_lasts_until_a_run_has_the_lock() {
    check(&[
        (0, "Ready:False:LockHeld", "LockHeld=0"),
        (1, "Ready:Unknown:Applying", "LockHeld=1 lock=1"),
        (2, "Ready:False:LockHeld", "LockHeld=2 lock=2"),
        (3, "Ready:Unknown:Planning run=Planning", ""),
        (4, "Ready:False:LockHeld", "LockHeld=0"),
        (5, "Ready:False:PlanFailed", "PlanFailed=1"),
    ]);
}

#[test]
fn an_undecodable_workspace_has_a_problem() {
    let gauges = WorkspaceGauges::default();
    for minute in [0, 5] {
        gauges.set_undecodable("team", "app", at(minute));
    }
    assert_eq!(describe(&gauges, 5), "InvalidConfiguration=5 stalled");

    gauges.remove("team", "app");
    assert_eq!(gauges.problems.reported(), []);
}

#[test]
fn gauges_follow_the_status() {
    let run = |run: Value| with_status(json!({"run": run}));
    let uncertain = json!({"phase": "Ended", "uncertain": [{"address": "a.b", "action": "create"}]});
    for (workspace, name, expected) in [
        (
            workspace("AwaitingApproval:True:A", 1),
            "awaiting_approval_seconds",
            vec![60],
        ),
        (
            workspace("AwaitingApproval:False:A", 1),
            "awaiting_approval_seconds",
            vec![0],
        ),
        (run(json!({"phase": "Applying"})), "apply_in_progress", vec![1]),
        (
            run(json!({"phase": "Stopping", "name": "a"})),
            "apply_in_progress",
            vec![1],
        ),
        (run(json!({"phase": "Stopping"})), "apply_in_progress", vec![0]),
        (run(uncertain), "uncertain_resources", vec![1]),
        (workspace("a\"b:True:A Ready:x:A", 1), "condition", vec![]),
    ] {
        let gauges = WorkspaceGauges::default();
        gauges.observe(&workspace, at(2));
        assert_eq!(values(&gauges, &format!("ashlar_{name}"), 2), expected, "{name}");
    }
}
