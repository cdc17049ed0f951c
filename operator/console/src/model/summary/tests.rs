//! Tests of a Workspace's row.

use ashlar_api::WorkspaceSpec;
use serde_json::{Value, json};

use super::*;

const AWAITING: &str = "Ready=False:AwaitingApproval AwaitingApproval=True:ManualApproval";

/// Adds conditions of the form `Type=Status:Reason` to `status`. The message of each names its type.
fn summarize(conditions: &str, mut status: Value) -> Summary {
    let parsed = conditions.split_whitespace().map(|text| {
        let parts = Vec::from_iter(text.split(['=', ':']));
        json!({
            "type": parts[0], "status": parts[1], "reason": parts[2], "message": format!("About {}.", parts[0]),
            "observedGeneration": 1, "lastTransitionTime": "2026-01-01T00:00:00Z",
        })
    });
    status["conditions"] = parsed.collect();
    status["observedGeneration"] = json!(1);
    let mut workspace = Workspace::new("app", WorkspaceSpec::default());
    workspace.metadata.generation = Some(1);
    workspace.status = serde_json::from_value(status).unwrap();
    Summary::of(&workspace)
}

fn needs_approval(reason: &str, approvals: Value) -> Value {
    json!({
        "effect": "NeedsApproval", "reason": reason, "message": format!("About {reason}."),
        "removedBy": "Approver", "remedy": "Approve it.", "approvals": approvals,
    })
}

#[test]
fn conditions_determine_what_a_workspace_needs() {
    for (conditions, expected) in [
        ("", Health::Running),
        ("Ready=True:NoChanges", Health::Ready),
        ("Ready=Unknown:Planning", Health::Running),
        (AWAITING, Health::Approval),
        (
            "Ready=False:InputMissing Reconciling=True:ProgressingWithRetry",
            Health::Failed,
        ),
        (
            "Ready=False:ALaterFailure Stalled=True:ALaterFailure",
            Health::Failed,
        ),
        (
            "Ready=True:NoChanges SourceReady=False:SourceFailed",
            Health::Failed,
        ),
        (
            "Ready=True:DriftDetected Drifted=True:DriftDetected",
            Health::Drifted,
        ),
        ("Ready=False:UncertainChanges", Health::Uncertain),
        ("Ready=False:AwaitingWindow", Health::Waiting),
        ("Ready=False:ALaterWait", Health::Waiting),
        ("Ready=True:ALaterSuccess", Health::Waiting),
        (
            "Ready=False:DependencyNotReady Reconciling=True:ProgressingWithRetry",
            Health::Waiting,
        ),
        (
            "Ready=False:DependentsExist Reconciling=True:ProgressingWithRetry",
            Health::Blocked,
        ),
    ] {
        assert_eq!(summarize(conditions, json!({})).health, expected, "{conditions}");
    }
}

#[test]
fn an_obstacle_is_classified_without_its_reason() {
    let lock = json!({"id": "1", "holder": "bob", "operation": "OperationTypeApply", "acquiredAt": ""});
    for (condition, effect, remover, lock, expected) in [
        ("Stalled", "Deny", "Editor", Value::Null, Health::Blocked),
        ("Reconciling", "Delay", "Editor", Value::Null, Health::Blocked),
        ("Reconciling", "Delay", "Dependency", Value::Null, Health::Waiting),
        ("Reconciling", "Delay", "Operator", Value::Null, Health::Failed),
        ("Reconciling", "Delay", "Operator", lock, Health::Waiting),
        ("Planned", "Delay", "Administrator", Value::Null, Health::Waiting),
        ("Planned", "Deny", "Editor", Value::Null, Health::Waiting),
        (
            "Planned",
            "NeedsApproval",
            "StateAdmin",
            Value::Null,
            Health::Uncertain,
        ),
    ] {
        for reason in ["ALaterReason", "LockHeld", "DependentsExist", "UncertainChanges"] {
            let obstacle = json!({"effect": effect, "reason": reason, "message": "", "removedBy": remover, "remedy": ""});
            let conditions = format!("Ready=False:{reason} {condition}=True:{reason}");
            let summary = summarize(&conditions, json!({"obstacles": [obstacle], "lock": lock}));
            assert_eq!(summary.health, expected, "{conditions}: {effect} by {remover}");
        }
    }
}

#[test]
fn a_check_enters_the_inbox_only_when_it_needs_a_user() {
    for (ready, other, state, expected) in [
        (
            "Unknown:CheckPending",
            "Reconciling=True:Progressing",
            "Pending",
            Health::Running,
        ),
        (
            "False:CheckInconclusive",
            "Reconciling=True:ProgressingWithRetry",
            "Denied",
            Health::Waiting,
        ),
        (
            "False:CheckInconclusive",
            "Stalled=True:CheckInconclusive",
            "Denied",
            Health::Blocked,
        ),
        (
            "False:AwaitingApproval",
            "AwaitingApproval=True:CheckInconclusive",
            "Pending",
            Health::Approval,
        ),
        (
            "False:AwaitingApproval",
            "AwaitingApproval=True:CheckMaskedValues",
            "Pending",
            Health::Approval,
        ),
    ] {
        let summary = summarize(
            &format!("Ready={ready} {other}"),
            json!({"approval": {"state": state}}),
        );
        assert_eq!(summary.health, expected, "{ready} {other}");
    }
}

#[test]
fn failures_come_before_approvals() {
    assert!(Health::ALL.is_sorted() && Health::Failed < Health::Approval);
    assert!(Health::Blocked.needs_person() && Health::Approval.needs_person());
}

#[test]
fn a_failed_apply_leads_while_the_next_plan_awaits_approval() {
    let status =
        json!({"obstacles": [needs_approval("ManualApproval", json!({"present": 0, "required": 1}))]});
    let summary = summarize(&format!("{AWAITING} Applied=False:ApplyFailed"), status);
    assert_eq!(
        (
            summary.health,
            &*summary.reason,
            &*summary.message,
            summary.has_failed_apply
        ),
        (Health::Failed, "Apply failed", "About Applied.", true)
    );
    assert_eq!(summary.progress().as_deref(), Some("0 of 1 approvals"));
}

#[test]
fn a_row_has_its_causes_and_the_requirement_that_lacks_the_most() {
    let status = json!({"obstacles": [
        needs_approval("ChangesHeld", Value::Null),
        needs_approval("PolicyRequiresApproval", json!({"present": 1, "required": 3})),
        needs_approval("PolicyRequiresApproval", json!({"present": 1, "required": 2})),
    ]});
    let summary = summarize(AWAITING, status);
    assert_eq!(summary.causes, ["Changes held", "Policy requires approval"]);
    assert_eq!(summary.message, "About ChangesHeld.");
    assert_eq!(summary.progress().as_deref(), Some("1 of 3 approvals"));
}

#[test]
fn without_obstacles_a_row_has_the_condition() {
    let summary = summarize(AWAITING, json!({}));
    assert_eq!(
        (&*summary.message, summary.progress()),
        ("About AwaitingApproval.", None)
    );
}

#[test]
fn a_plan_waits_for_others_unless_the_user_can_add_an_approval() {
    let progress = json!({"present": 1, "required": 2, "groups": ["sre"], "excludedUsers": ["author"]});
    let mut summary = summarize(
        AWAITING,
        json!({"obstacles": [needs_approval("ManualApproval", progress)]}),
    );
    summary.approvers.push("bob".to_owned());
    for (name, group, expected) in [
        ("carol", "sre", false),
        ("carol", "dev", true),
        ("author", "sre", true),
        ("bob", "sre", true),
    ] {
        let user = UserInfo {
            username: Some(name.to_owned()),
            groups: Some(vec![group.to_owned()]),
            ..UserInfo::default()
        };
        assert_eq!(summary.waits_for_others(&user), expected, "{name} in {group}");
    }
}

#[test]
fn a_summary_loses_no_words() {
    for (text, expected) in [
        ("+1 ~20 -3", (1, 20, 3, "")),
        ("+0 ~0 -0, 2 imported", (0, 0, 0, "2 to import")),
        (
            "+0 ~0 -0, 1 forgotten, 2 invoked, 3 deferred",
            (0, 0, 0, "1 to forget, 2 to invoke, 3 deferred"),
        ),
        ("1 to move", (0, 0, 0, "1 to move")),
    ] {
        let counts = Counts::parse(text);
        assert_eq!(
            (counts.add, counts.change, counts.destroy, &*counts.others),
            expected
        );
    }
}

#[test]
fn only_a_successful_apply_has_the_past_tense() {
    for (ty, outcome, expected) in [
        ("Apply", RunOutcome::Succeeded, "1 imported"),
        ("Apply", RunOutcome::Failed, "1 to import"),
        ("Plan", RunOutcome::Succeeded, "1 to import"),
    ] {
        let spec = json!({
            "workspace": "app", "type": ty, "planKind": "Apply", "requestedAt": Timestamp::UNIX_EPOCH,
            "summary": "+0 ~0 -0, 1 imported",
        });
        let counts = Counts::of_run(&serde_json::from_value(spec).unwrap(), Some(outcome));
        assert_eq!(counts.unwrap().others, expected);
    }
}

#[test]
fn a_plan_is_not_pending_after_its_apply_has_failed() {
    let summary = PlanSummary {
        moves: 1,
        text: "+3 ~0 -0".to_owned(),
        ..PlanSummary::default()
    };
    let plan = json!({
        "digest": "current", "kind": "Apply", "standing": "Pending", "createdAt": Timestamp::UNIX_EPOCH,
        "summary": summary, "basis": {"inputs": "a", "lineage": "", "serial": 0},
    });
    for (spent, run, expected) in [
        ("current", Value::Null, None),
        ("current", json!({"phase": "Planning"}), None),
        ("current", json!({"phase": "Applying"}), Some("1 to move")),
        ("earlier", Value::Null, Some("1 to move")),
    ] {
        let status = json!({"inputs": {"digest": "a"}, "plan": plan, "spentPlans": [spent], "run": run});
        let pending = summarize("Applied=False:ApplyFailed", status).pending;
        assert_eq!(
            pending.map(|(_, counts)| counts.others).as_deref(),
            expected,
            "{spent}: {run}"
        );
    }
}
