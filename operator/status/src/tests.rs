//! Tests of the view, on statuses such as current, older and newer operators write.

use ashlar_api::{
    Basis, CheckPhase, CheckResult, PlanSummary, Reason, RuleEffect, RuleResult, WorkspaceStatus,
};
use serde_json::{Value, json};

use super::*;

const TIME: &str = "2026-01-01T00:00:00Z";

/// A status with a pending plan. `ready` has the form `Status:Reason`, and each obstacle the form `Effect:Reason`.
fn status(ready: &str, obstacles: &str, mut fields: Value) -> WorkspaceStatus {
    let (value, reason) = ready.split_once(':').unwrap();
    fields["observedGeneration"] = json!(1);
    fields["conditions"] = json!([{
        "type": "Ready", "status": value, "reason": reason, "message": "", "observedGeneration": 1, "lastTransitionTime": TIME,
    }]);
    fields["plan"] = json!({
        "digest": "a", "kind": "Apply", "standing": "Pending", "createdAt": TIME,
        "summary": PlanSummary::default(), "basis": Basis::default(),
    });
    let obstacles = obstacles.split_whitespace().map(|text| {
        let (effect, reason) = text.split_once(':').unwrap();
        json!({"effect": effect, "reason": reason, "message": "", "removedBy": "Editor", "remedy": ""})
    });
    fields["obstacles"] = obstacles.collect();
    serde_json::from_value(fields).unwrap()
}

fn gate(ready: &str, obstacles: &str, fields: Value) -> GateState {
    StatusView::of_status(&status(ready, obstacles, fields)).gate()
}

fn check(phase: &str, attempts: i32) -> Value {
    json!({"rule": "p/r", "digest": "a", "phase": phase, "attempts": attempts, "message": "", "seal": ""})
}

#[test]
fn the_ids_of_failures_are_those_that_released_notifiers_stored() {
    let released = "InvalidConfiguration PlanFailed ApplyFailed JobFailed BackendFailed Cancelled StateConflict StateElsewhere \
        ReplicaConflict DependencyCycle DeletionProtected InputMissing SourceNotReady SourceFailed Unreadable OutputsFailed \
        Interrupted RunLost LockFailed SettleFailed LockHeld BackendLocked ReplicaLocked AwaitingHandover";
    for (reason, id) in released.split(' ').zip(0..) {
        assert_eq!(ReasonClass::parse(reason).failure().unwrap().id, id, "{reason}");
    }
}

#[test]
fn a_reason_of_a_newer_operator_is_never_healthy() {
    for ready in ["True:Later", "False:Later", "Unknown:Later"] {
        let status = status(ready, "", json!({}));
        let view = StatusView::of_status(&status);
        assert_eq!(view.class(), Some(ReasonClass::Unrecognized));
        assert!(!view.is_ready(), "{ready}");
        assert_eq!(view.gate(), GateState::Undetermined);
    }
    for ready in ["False:AwaitingWindow", "False:AwaitingApproval"] {
        let obstacles = "Deny:Later NeedsApproval:ManualApproval";
        assert_eq!(gate(ready, obstacles, json!({})), GateState::Undetermined);
    }
}

#[test]
fn the_obstacles_decide_the_state_of_the_gate() {
    use GateState::{AwaitingApproval, Open, Undetermined, Vetoed};
    let awaiting = AwaitingApproval(Reason::AwaitingApproval);

    for (ready, obstacles, expected) in [
        (
            "False:AwaitingApproval",
            "NeedsApproval:ManualApproval Delay:Frozen",
            awaiting,
        ),
        (
            "False:AwaitingApproval",
            "NeedsApproval:CheckInconclusive",
            awaiting,
        ),
        (
            "False:PolicyDenied",
            "Deny:PolicyDenied Deny:ApprovalRejected",
            Vetoed(Reason::PolicyDenied),
        ),
        (
            "True:DriftDetected",
            "Deny:PolicyInconclusive",
            Vetoed(Reason::PolicyInconclusive),
        ),
        ("True:DriftDetected", "NeedsApproval:DriftDetected", Undetermined),
        ("False:PlanOnly", "Deny:PlanOnly", Open),
        ("False:Frozen", "Delay:Frozen", Open),
        (
            "Unknown:Suspended",
            "Delay:Suspended Deny:PolicyDenied",
            Undetermined,
        ),
        // During a periodic check, `Ready` is older than the obstacles.
        (
            "False:AwaitingApproval",
            "Deny:ApprovalRejected",
            Vetoed(Reason::ApprovalRejected),
        ),
        ("False:AwaitingApproval", "Delay:AwaitingWindow", Undetermined),
        (
            "False:ApprovalRejected",
            "NeedsApproval:ManualApproval",
            Undetermined,
        ),
    ] {
        assert_eq!(gate(ready, obstacles, json!({})), expected, "{ready} {obstacles}");
    }
}

#[test]
fn without_obstacles_the_conditions_decide_the_state_of_the_gate() {
    use GateState::{Undetermined, Vetoed};

    for (ready, state, checks, expected) in [
        (
            "False:ApprovalRejected",
            "Rejected",
            json!([]),
            Vetoed(Reason::ApprovalRejected),
        ),
        (
            "False:PolicyDenied",
            "Denied",
            json!([check("Matched", 1)]),
            Vetoed(Reason::PolicyDenied),
        ),
        ("False:PolicyDenied", "Denied", json!([]), Undetermined),
        (
            "True:DriftDetected",
            "Rejected",
            json!([]),
            Vetoed(Reason::ApprovalRejected),
        ),
        (
            "True:DriftDetected",
            "Denied",
            json!([]),
            Vetoed(Reason::PolicyDenied),
        ),
        (
            "True:DriftDetected",
            "Denied",
            json!([check("Inconclusive", 3)]),
            Vetoed(Reason::CheckInconclusive),
        ),
        ("True:DriftDetected", "Pending", json!([]), Undetermined),
    ] {
        let fields = json!({"approval": {"state": state}, "checks": checks});
        assert_eq!(gate(ready, "", fields), expected, "{ready} {state}");
    }
}

#[test]
fn an_inconclusive_check_becomes_a_lasting_veto_after_its_first_retries() {
    for obstacles in ["", "Deny:CheckInconclusive"] {
        for (attempts, expected) in [
            (0, GateState::Vetoed(Reason::CheckInconclusive)),
            (2, GateState::Checking),
            (3, GateState::Vetoed(Reason::CheckInconclusive)),
        ] {
            let fields = json!({"checks": [check("Inconclusive", attempts)]});
            assert_eq!(gate("False:CheckInconclusive", obstacles, fields), expected);
        }
    }
}

#[test]
fn a_veto_is_found_behind_another_obstacle() {
    let status = status(
        "Unknown:Suspended",
        "Delay:Suspended Deny:CheckInconclusive",
        json!({}),
    );
    assert_eq!(
        StatusView::of_status(&status).veto(),
        Some(Reason::CheckInconclusive)
    );
}

#[test]
fn a_check_without_an_effect_counts_as_a_deny_rule() {
    use Ruling::{Allowed, Denied, Inconclusive, NeedsApproval, Pending};
    let phases = [
        CheckPhase::Pending,
        CheckPhase::Passed,
        CheckPhase::Matched,
        CheckPhase::Inconclusive,
    ];

    for (effect, expected) in [
        (None, [Pending, Allowed, Denied, Inconclusive]),
        (Some(RuleEffect::Deny), [Pending, Allowed, Denied, Inconclusive]),
        (
            Some(RuleEffect::RequireApproval),
            [Pending, Allowed, NeedsApproval, NeedsApproval],
        ),
        (Some(RuleEffect::Warn), [Pending, Allowed, Allowed, Allowed]),
    ] {
        let results = phases.map(|phase| CheckResult {
            effect,
            phase,
            ..CheckResult::default()
        });
        assert_eq!(results.each_ref().map(Ruling::of_check), expected, "{effect:?}");
    }
}

#[test]
fn an_inconclusive_rule_is_never_a_permission() {
    for (effect, inconclusive, expected) in [
        (RuleEffect::Deny, true, Ruling::Denied),
        (RuleEffect::RequireApproval, true, Ruling::NeedsApproval),
        (RuleEffect::Warn, true, Ruling::NeedsApproval),
        (RuleEffect::Warn, false, Ruling::Allowed),
    ] {
        let result = RuleResult {
            policy: None,
            rule: String::new(),
            effect,
            inconclusive,
            message: String::new(),
        };
        assert_eq!(Ruling::strictest(&[result], []), expected);
    }
}

#[test]
fn only_a_lasting_failure_counts_during_its_retry() {
    for (reason, expected) in [("PlanFailed", Some(Reason::PlanFailed)), ("Interrupted", None)] {
        let fields = json!({"lastFailure": {"reason": reason, "message": "", "inputs": ""}});
        let status = status("Unknown:Planning", "", fields);
        let failure = StatusView::of_status(&status).failure();
        assert_eq!(failure.map(|failure| failure.reason), expected);
    }
}
