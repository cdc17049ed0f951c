//! The checks of PlanPolicy rules at the gate.

use std::time::Duration;

use ashlar_api::{
    ApprovalState,
    CheckPhase::{self, Inconclusive, Matched, Passed},
    REQUESTED_AT,
};
use kube::runtime::controller::Action;

use super::*;

const PENDING: &str = "Unknown/CheckPending";

pub(super) fn policy(effect: &str) -> Value {
    json!({"rules": [{"name": "r", "effect": effect, "check": {"image": "scanner", "command": ["scan"]}}]})
}

/// The first plan of an `Auto` Workspace waits for its check.
async fn checking(effect: &str) -> Fixture {
    start(Fixture::pending().await, policy(effect)).await
}

async fn start(fixture: Fixture, policy: Value) -> Fixture {
    fixture.set_policy(policy);
    fixture.edit(json!({"approval": {"policy": "Auto"}}));
    fixture.recheck().await;
    assert_contains(fixture.held().await, PENDING);
    fixture
}

/// Ends the check, and returns whether the apply starts.
pub(super) async fn end(fixture: &Fixture, phase: CheckPhase) -> bool {
    fixture.checker.0.lock().ended = Some(phase);
    fixture.starts_apply().await
}

fn condition(fixture: &Fixture, type_: &str) -> Option<String> {
    let mut conditions = fixture.status().conditions.into_iter();
    Some(conditions.find(|condition| condition.type_ == type_)?.reason)
}

fn event_count(fixture: &Fixture, reason: &str) -> usize {
    fixture
        .event_reasons()
        .iter()
        .filter(|other| *other == reason)
        .count()
}

#[tokio::test]
async fn the_effect_decides_what_a_result_means() {
    for (effect, phase, obstacle, can_be_approved) in [
        ("Deny", Passed, None, true),
        ("Deny", Matched, Some("PolicyDenied"), false),
        ("Deny", Inconclusive, Some("CheckInconclusive"), false),
        ("RequireApproval", Passed, None, true),
        ("RequireApproval", Matched, Some("PolicyRequiresApproval"), true),
        ("RequireApproval", Inconclusive, Some("CheckInconclusive"), true),
        ("Warn", Matched, None, true),
        ("Warn", Inconclusive, None, true),
    ] {
        let fixture = checking(effect).await;
        assert_eq!(
            end(&fixture, phase).await,
            obstacle.is_none(),
            "{effect} {phase:?}"
        );
        let status = fixture.status();
        assert_eq!(status.obstacles.first().map(|first| &*first.reason), obstacle);
        assert_eq!(
            status.approval.unwrap().state == ApprovalState::Denied,
            !can_be_approved
        );
        if obstacle.is_some() {
            fixture.review("bob", json!({}));
        }
        assert_eq!(
            fixture.starts_apply().await && fixture.lock().await,
            can_be_approved,
            "{effect} {phase:?}"
        );
        assert_eq!(
            event_count(&fixture, "PolicyWarning"),
            usize::from(effect == "Warn")
        );
        assert_eq!(
            fixture.context.validation.take_matches().len(),
            usize::from(phase == Matched)
        );
    }
}

#[tokio::test]
async fn a_pending_check_neither_requests_an_approval_nor_yields_to_one() {
    let fixture = checking("Warn").await;
    assert_eq!(
        fixture.status().approval.unwrap().state,
        ApprovalState::NotRequired
    );
    fixture.edit(json!({"approval": {"policy": "Manual"}}));
    assert!(!end(&fixture, Passed).await);
    assert_eq!(fixture.ready(), "False/AwaitingApproval");

    fixture.checker.0.lock().files += 1;
    assert_contains(fixture.held().await, PENDING);
    assert_eq!(condition(&fixture, "AwaitingApproval"), None);
    assert!(
        fixture
            .status()
            .obstacles
            .iter()
            .all(|obstacle| obstacle.commands.is_empty())
    );
    fixture.review("bob", json!({}));
    assert_contains(fixture.held().await, PENDING);
    assert!(end(&fixture, Passed).await);
}

#[tokio::test]
async fn masked_values_need_a_plan_approval_unless_the_rule_accepts_them() {
    for (effect, accepts, waits) in [
        ("Deny", false, true),
        ("RequireApproval", false, true),
        ("Deny", true, false),
        ("Warn", false, false),
    ] {
        let (fixture, mut policy) = (Fixture::pending().await, policy(effect));
        policy["rules"][0]["check"]["acceptMaskedValues"] = json!(accepts);
        fixture.masked.replace(Some(MaskedAttributes {
            count: 1,
            attributes: vec!["rule.ssh.port".to_owned()],
        }));
        let fixture = start(fixture, policy).await;
        assert_eq!(end(&fixture, Passed).await, !waits, "{effect} {accepts}");
        if waits {
            fixture.approve(DIGEST).await;
            assert_contains(fixture.held().await, "1 masked attribute: rule.ssh.port.");
            assert_eq!(
                condition(&fixture, "AwaitingApproval").unwrap(),
                "CheckMaskedValues"
            );
            fixture.review("bob", json!({}));
            assert!(fixture.starts_apply().await);
        }
    }
}

#[tokio::test]
async fn an_edit_of_the_status_does_not_pass_a_check() {
    let fixture = checking("Deny").await;
    let mut results = fixture.status().checks;
    results[0].phase = Passed;
    fixture
        .api
        .patch(WORKSPACE, &json!({"status": {"checks": results}}));
    assert_contains(fixture.held().await, PENDING);
    fixture.api.patch(
        WORKSPACE,
        &json!({"status": {"plan": {"rules": {"checks": null}}}}),
    );
    fixture.recheck().await;
    assert_contains(fixture.held().await, PENDING);
}

#[tokio::test]
async fn an_edited_file_or_a_request_cancels_a_queued_apply() {
    for is_request in [false, true] {
        let fixture = checking("Deny").await;
        assert!(end(&fixture, Passed).await);
        match is_request {
            true => fixture.annotate(REQUESTED_AT),
            false => fixture.checker.0.lock().files += 1,
        }
        assert!(!fixture.lock().await);
        assert_eq!(fixture.api.list("runs").len(), 1);
        fixture.finish(Err(RunError::Abandoned)).await;
        if is_request {
            fixture.finish_plan(DIGEST, Standing::Pending).await;
        }
        assert_contains(fixture.held().await, PENDING);
    }
}

#[tokio::test]
async fn a_periodic_plan_retains_the_result_and_does_not_receive_the_container() {
    let fixture = checking("Deny").await;
    end(&fixture, Matched).await;
    fixture.skip_wait();
    fixture.reconcile().await;
    let request = rmp_serde::to_vec_named(&*fixture.run().request).unwrap();
    assert!(!String::from_utf8_lossy(&request).contains("scanner"));
    fixture.finish_plan(DIGEST, Standing::Pending).await;
    assert_contains(fixture.held().await, "False/PolicyDenied");
    assert!(fixture.checker.0.lock().released.is_empty());
}

#[tokio::test]
async fn a_pending_check_postpones_the_periodic_plan() {
    let fixture = checking("Deny").await;
    fixture.skip_wait();
    assert_contains(fixture.held().await, PENDING);
    assert!(end(&fixture, Passed).await);
}

#[tokio::test]
async fn a_queued_periodic_plan_gives_way_to_a_result() {
    let fixture = checking("Deny").await;
    end(&fixture, Inconclusive).await;
    fixture.skip_wait();
    fixture.reconcile().await;
    assert!(!fixture.run().cancelled);
    end(&fixture, Matched).await;
    assert!(fixture.run().cancelled);
}

#[tokio::test]
async fn checks_are_released_when_their_plan_is_no_longer_pending() {
    for (ending, remaining) in [
        ("applied", Some(DIGEST)),
        ("empty", Some(DIGEST)),
        ("replaced", Some(OTHER)),
        ("exempt", None),
    ] {
        let fixture = checking("Deny").await;
        match ending {
            "applied" => {
                end(&fixture, Passed).await;
                fixture.finish_apply(1).await;
            }
            "exempt" => {
                fixture.api.remove("planpolicies/p");
                fixture.recheck().await;
            }
            _ => {
                fixture.rotate_secret();
                fixture.reconcile().await;
                let standing = if ending == "empty" {
                    Standing::Empty
                } else {
                    Standing::Pending
                };
                fixture.finish_plan(OTHER, standing).await;
            }
        }
        assert_eq!(fixture.checker.0.lock().released, [DIGEST], "{ending}");
        assert_eq!(
            fixture.status().checks.first().map(|check| &*check.digest),
            remaining,
            "{ending}"
        );
    }
}

#[tokio::test]
async fn a_destroy_is_checked_and_retaining_the_resources_ends_the_wait() {
    let fixture = Fixture::applied().await;
    fixture.set_policy(policy("Deny"));
    fixture.edit(json!({"deletionPolicy": "Destroy", "approval": {"policy": "Auto"}}));
    fixture.delete();
    fixture.reconcile().await;
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete rule.ssh")
        .await;
    assert_contains(fixture.held().await, PENDING);
    end(&fixture, Inconclusive).await;
    assert_contains(fixture.held().await, "deletionPolicy to Retain");

    fixture.edit(json!({"deletionPolicy": "Retain"}));
    fixture.reconcile().await;
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!(fixture.api.get(WORKSPACE), None);
    assert_eq!(fixture.checker.0.lock().released, [OTHER]);
}

#[tokio::test]
async fn the_remainder_of_an_interrupted_apply_is_checked_again() {
    let fixture = checking("Deny").await;
    assert!(end(&fixture, Passed).await && fixture.lock().await);
    fixture.interrupt_apply().await;
    fixture.skip_wait();
    fixture.reconcile().await;
    fixture.finish_plan(OTHER, Standing::Pending).await;
    assert_contains(fixture.held().await, PENDING);
    assert!(end(&fixture, Passed).await);
}

#[tokio::test]
async fn a_missing_export_causes_one_plan_and_then_a_backoff() {
    let fixture = checking("Deny").await;
    fixture.checker.0.lock().is_export_missing = true;
    fixture.recheck().await;
    fixture.held().await;
    fixture.context.memos.with("uid", |memo| {
        memo.missing_export = Some((1, Timestamp::UNIX_EPOCH))
    });
    fixture.recheck().await;
    fixture.held().await;
}

#[tokio::test]
async fn an_attempt_is_polled_and_the_third_failure_stalls_the_workspace() {
    let fixture = checking("Deny").await;
    for is_stalled in [false, false, true] {
        let action = Box::pin(reconcile(&fixture.context, "team", "app"))
            .await
            .unwrap();
        assert_eq!(action, Action::requeue(Duration::from_secs(15)));
        end(&fixture, Inconclusive).await;
        assert_eq!(condition(&fixture, "Stalled").is_some(), is_stalled);
    }
    assert!(end(&fixture, Passed).await);
}

#[tokio::test]
async fn a_suspension_starts_no_check_and_plan_only_mode_does() {
    let fixture = checking("Deny").await;
    fixture.edit(json!({"suspend": true}));
    assert!(!end(&fixture, Matched).await);
    assert_eq!(fixture.status().checks[0].phase, CheckPhase::Pending);
    fixture.edit(json!({"suspend": false, "mode": "PlanOnly"}));
    assert_contains(fixture.held().await, "False/PlanOnly");
    assert_eq!(fixture.status().checks[0].phase, Matched);
    fixture.checker.0.lock().is_export_missing = true;
    fixture.recheck().await;
    fixture.held().await;
}

#[tokio::test]
async fn without_a_checker_a_check_is_inconclusive() {
    let mut fixture = checking("Deny").await;
    fixture.context.options.checker = None;
    assert_contains(fixture.held().await, "checks.namespace");
    assert_eq!(condition(&fixture, "Stalled").unwrap(), "CheckInconclusive");
    fixture.set_policy(policy("Warn"));
    fixture.recheck().await;
    assert!(fixture.starts_apply().await && fixture.lock().await);
}

#[tokio::test]
async fn a_workspace_without_checks_does_not_call_the_checker() {
    let fixture = Fixture::applied().await;
    let state = fixture.checker.0.lock();
    assert_eq!(
        (state.advances, state.confirmations, state.released.len()),
        (0, 0, 0)
    );
}

/// The rule and phase of each check in the latest Run of this type.
fn recorded_checks(fixture: &Fixture, type_: &str) -> Vec<String> {
    let runs = fixture.api.list("runs");
    let of_type = runs.iter().filter(|run| run["spec"]["type"] == type_);
    let latest = of_type
        .max_by_key(|run| run["spec"]["requestedAt"].as_str())
        .unwrap();

    let checks = latest["status"]["checks"].as_array().into_iter().flatten();
    checks
        .map(|check| {
            format!(
                "{} {}",
                check["rule"].as_str().unwrap(),
                check["phase"].as_str().unwrap()
            )
        })
        .collect()
}

#[tokio::test]
async fn the_run_of_an_apply_keeps_the_results_with_which_it_passed_the_gate() {
    for (effect, phase) in [("Deny", Passed), ("Warn", Matched), ("Warn", Inconclusive)] {
        let fixture = checking(effect).await;
        assert!(end(&fixture, phase).await);
        fixture.finish_apply(1).await;

        fixture.rotate_secret();
        fixture.reconcile().await;
        fixture.finish_plan(OTHER, Standing::Pending).await;
        assert_eq!(recorded_checks(&fixture, "Apply"), [format!("p/r {phase:?}")]);
        assert_eq!(recorded_checks(&fixture, "Plan"), ["p/r Pending"]);
    }
}

#[tokio::test]
async fn the_run_of_a_denied_plan_has_the_latest_results() {
    let fixture = checking("Deny").await;
    assert_eq!(recorded_checks(&fixture, "Plan"), ["p/r Pending"]);

    for phase in [Inconclusive, Matched] {
        assert!(!end(&fixture, phase).await);
        assert_eq!(recorded_checks(&fixture, "Plan"), [format!("p/r {phase:?}")]);
    }
}
