//! Which statuses show a problem.

use ashlar_api::WorkspaceStatus;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{ObjectMeta, Time};
use serde_json::{Value, json};

use super::*;

const TIME: &str = "2026-01-01T00:00:00Z";

/// Each of the `conditions` has the form `Type:Status:Reason`.
fn status(conditions: &str, mut fields: Value) -> WorkspaceStatus {
    let conditions = conditions.split(' ').map(|text| {
        let parts = Vec::from_iter(text.split(':'));
        json!({"type": parts[0], "status": parts[1], "reason": parts[2], "message": "", "lastTransitionTime": TIME})
    });
    fields["conditions"] = conditions.collect();
    serde_json::from_value(fields).unwrap()
}

/// An empty `expected` stands for no problem. A wait for other Workspaces is explained.
#[track_caller]
fn check(conditions: &str, fields: Value, expected: &str) {
    let problem = StatusView::of_status(&status(conditions, fields)).problem(true);
    assert_eq!(problem.map_or("", Problem::as_str), expected, "{conditions}");
}

#[test]
fn only_the_listed_reasons_are_no_problem() {
    let is_silent = |reason: &&Reason| {
        let class = ReasonClass::of(**reason);
        class != ReasonClass::NeedsApproval && class.health() != Health::Problem
    };
    let silent = Vec::from_iter(Reason::ALL.iter().filter(is_silent).map(|reason| reason.as_str()));

    assert_eq!(
        silent.join(" "),
        "Progressing Fetching Planning Applying Stopping Applied NoChanges Destroyed Observed PlanOnly DriftDetected \
         DependencyNotReady DependentsExist Suspended AwaitingWindow Frozen CheckPending"
    );
}

// Guards: guarantee every-lasting-problem-has-an-alert
#[test]
fn a_status_that_this_version_cannot_interpret_is_a_problem() {
    for conditions in [
        "Ready:True:Later",
        "Ready:Unknown:Later",
        "Ready:False:Later",
        "Ready:True:Applied SourceReady:False:Later",
        "Ready:True:Applied Replicated:False:Later",
        "Ready:False:Frozen Applied:False:Later",
    ] {
        check(conditions, json!({}), "Unrecognized");
    }
    check("Ready:False:Applied", json!({}), "Applied");
}

#[test]
fn other_conditions_show_problems_that_ready_does_not() {
    for (conditions, expected) in [
        (
            "Ready:True:Applied SourceReady:False:SourceFailed",
            "SourceFailed",
        ),
        (
            "Ready:False:PlanOnly SourceReady:False:SourceNotReady",
            "SourceNotReady",
        ),
        ("Ready:Unknown:Fetching SourceReady:False:SourceFailed", ""),
        (
            "Ready:True:Applied Replicated:False:ReplicaUnreachable",
            "ReplicaUnreachable",
        ),
        (
            "Ready:Unknown:Applying Replicated:False:ReplicaUnreachable",
            "ReplicaUnreachable",
        ),
        (
            "Ready:True:Applied Replicated:False:ReplicaPending",
            "ReplicaPending",
        ),
        ("Ready:Unknown:Applying Replicated:False:ReplicaPending", ""),
        ("Ready:Unknown:Planning Applied:False:ApplyFailed", "ApplyFailed"),
        (
            "Ready:False:AwaitingApproval Applied:False:Interrupted",
            "Interrupted",
        ),
        ("Ready:False:AwaitingApproval Applied:False:Cancelled", ""),
        ("Ready:False:PlanOnly Applied:False:ApplyFailed", ""),
        ("Ready:True:NoChanges Applied:False:ApplyFailed", ""),
        (
            "Ready:Unknown:Suspended Applied:False:ApplyFailed SourceReady:False:SourceFailed",
            "",
        ),
    ] {
        check(conditions, json!({}), expected);
    }

    let failure = json!({"message": "", "attempt": "", "count": 1, "retryAt": TIME});
    let fetching = "Ready:Unknown:Applying SourceReady:False:SourceFailed";
    check(fetching, json!({"source": {"failure": failure}}), "SourceFailed");

    let run = json!({"phase": "Ended", "uncertain": [{"address": "a.b", "action": "create"}]});
    check(
        "Ready:False:AwaitingApproval",
        json!({"run": run}),
        "UncertainChanges",
    );
}

#[test]
fn a_failed_run_counts_until_its_inputs_change_or_an_apply_starts() {
    for (ready, inputs, phase, expected) in [
        ("Ready:Unknown:Planning", "a", "Planning", "JobFailed"),
        ("Ready:False:DependencyNotReady", "a", "Ended", "JobFailed"),
        ("Ready:Unknown:Planning", "b", "Planning", ""),
        ("Ready:Unknown:Applying", "a", "Applying", ""),
        ("Ready:True:Applied", "a", "Ended", ""),
    ] {
        let fields = json!({
            "inputs": {"digest": inputs}, "run": {"phase": phase},
            "lastFailure": {"reason": "JobFailed", "message": "", "inputs": "a"},
        });
        check(ready, fields, expected);
    }
}

#[test]
fn a_wait_is_a_problem_if_nothing_explains_it_or_a_suspension_stops_a_deletion() {
    let deleted = ObjectMeta {
        deletion_timestamp: Some(serde_json::from_value::<Time>(json!(TIME)).unwrap()),
        ..ObjectMeta::default()
    };
    for (reason, is_explained, is_problem) in [
        ("DependentsExist", false, true),
        ("DependentsExist", true, false),
        ("DependencyNotReady", false, true),
        ("Suspended", false, true),
        ("Frozen", false, false),
        ("AwaitingApproval", false, false),
    ] {
        let status = status(&format!("Ready:False:{reason}"), json!({}));
        let problem = StatusView::new(&deleted, &status).problem(is_explained);
        assert_eq!(problem, is_problem.then(|| Problem::parse(reason)), "{reason}");
    }
}

#[test]
fn a_repository_or_notifier_has_a_problem_unless_it_is_valid_or_suspended() {
    for (ready, expected) in [
        ("True:Valid", None),
        ("False:Suspended", None),
        ("False:InputMissing", Some("InputMissing")),
        ("False:HostRejected", Some("HostRejected")),
        ("True:Later", Some("Unrecognized")),
    ] {
        let status = status(&format!("Ready:{ready}"), json!({}));
        let problem = Problem::of_integration(&status.conditions[0]);
        assert_eq!(problem.map(Problem::as_str), expected);
    }
}
