//! PlanPolicies, `AutoWhen` and windows at the gate.

use ashlar_api::{ApprovalMethod, ApprovalState};

use super::*;
use crate::workspace::status::outdated_crd::is_crd_outdated;

fn rule(effect: &str, expression: &str) -> Value {
    json!({"rules": [{"name": "r", "effect": effect, "changes": {}, "expression": expression}]})
}

async fn pending_under(policy: Value) -> Fixture {
    let fixture = Fixture::pending().await;
    fixture.set_policy(policy);
    fixture.recheck().await;
    fixture
}

#[tokio::test]
async fn no_approval_overrides_a_deny_rule() {
    for (expression, expected) in [
        (
            "change.after.port == 22",
            "False/PolicyDenied: Rule p/r matches rule.ssh.",
        ),
        (
            "change.after.id == 'a'",
            "False/PolicyInconclusive: Rule p/r is inconclusive: for rule.ssh, change.after.id is known only",
        ),
    ] {
        let fixture = pending_under(rule("Deny", expression)).await;
        fixture.review("bob", json!({}));
        for approval in [json!({"approvedPlan": DIGEST}), json!({"policy": "Auto"})] {
            fixture.edit(json!({"approval": approval}));
            assert_contains(fixture.held().await, expected);
        }
        assert_eq!(fixture.status().approval.unwrap().state, ApprovalState::Denied);
        fixture.api.remove("planpolicies/p");
        fixture.recheck().await;
        assert!(fixture.starts_apply().await);
    }
}

#[tokio::test]
async fn edited_or_missing_results_cause_a_new_plan() {
    for rules in [json!({"results": []}), Value::Null] {
        let fixture = pending_under(rule("Deny", "true")).await;
        fixture.edit(json!({"approval": {"policy": "Auto"}}));
        fixture
            .api
            .patch(WORKSPACE, &json!({"status": {"plan": {"rules": rules}}}));
        fixture.recheck().await;
        assert_contains(fixture.held().await, "PolicyDenied");
    }
}

#[tokio::test]
async fn a_policy_change_cancels_a_queued_apply() {
    let always = json!([{"name": "w", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}]);
    for policy in [
        rule("Deny", "true"),
        rule("RequireApproval", "true"),
        json!({"freeze": true}),
        json!({"applyWindows": always}),
    ] {
        let fixture = Fixture::approved().await;
        fixture.set_policy(policy);
        assert!(!fixture.lock().await);
        assert!(fixture.run().cancelled && fixture.api.list("runs").len() == 1);
    }
}

#[tokio::test]
async fn a_required_approval_overrides_the_workspace() {
    let fixture = pending_under(rule("RequireApproval", "true")).await;
    for approval in [json!({"approvedPlan": DIGEST}), json!({"policy": "Auto"})] {
        fixture.edit(json!({"approval": approval}));
        assert_contains(fixture.held().await, "has 0 of 1 approvals for rule p/r.");
    }
    fixture.review("bob", json!({}));
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn warn_rules_hold_a_plan_only_if_they_are_inconclusive() {
    let fixture = pending_under(rule("Warn", "change.after.typo")).await;
    fixture.edit(json!({"approval": {"policy": "Auto"}}));
    assert_contains(fixture.held().await, "there is no field \"typo\"");
    fixture.set_policy(rule("Warn", "true"));
    fixture.recheck().await;
    assert!(fixture.starts_apply().await);
    assert_eq!(
        fixture
            .event_reasons()
            .iter()
            .filter(|reason| *reason == "PolicyWarning")
            .count(),
        1
    );
}

#[tokio::test]
async fn auto_when_applies_only_plans_that_satisfy_it() {
    let fixture = Fixture::pending().await;
    for (expression, expected) in [
        ("plan.creates == 0", "is false"),
        ("plan.changes[0].after.id != ''", "is inconclusive"),
    ] {
        fixture.edit(json!({"approval": {"policy": "AutoWhen", "autoWhen": ["true", expression]}}));
        fixture.recheck().await;
        assert_contains(fixture.held().await, &format!("autoWhen[1] {expected}"));
    }
    fixture.edit(json!({"approval": {"autoWhen": ["plan.deletes == 0"], "require": {"count": 2}}}));
    fixture.recheck().await;
    assert_eq!(
        fixture.run().request.info.approval().unwrap().method,
        ApprovalMethod::AutoWhen
    );
}

// Guards: guarantee every-apply-passes-the-gate
#[tokio::test]
async fn a_freeze_or_window_delays_an_approved_plan() {
    let fixture = Fixture::pending().await;
    fixture.set_policy(json!({"freeze": true}));
    assert_contains(fixture.held().await, "AwaitingApproval");
    fixture.review("bob", json!({}));
    assert_contains(fixture.held().await, "False/Frozen");
    assert_eq!(fixture.status().approval.unwrap().state, ApprovalState::Approved);

    fixture.set_policy(json!({"freeze": true, "namespaceSelector": {"matchLabels": {"tier": "dev"}}}));
    let window = |kind, schedule| json!({"applyWindows": [{"name": "w", "kind": kind, "schedule": schedule, "duration": "1h"}]});
    fixture.edit(window("Deny", "* * * * *"));
    assert_contains(fixture.held().await, "False/AwaitingWindow");
    fixture.edit(window("Allow", "daily"));
    assert_contains(
        fixture.held().await,
        "False/PolicyInconclusive: spec.applyWindows is invalid: window w",
    );
    fixture.edit(window("Allow", "* * * * *"));
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn unreadable_policies_hold_plans_once_they_were_readable() {
    for path in ["planpolicies", "planapprovals", "namespaces/team"] {
        let fixture = Fixture::pending().await;
        fixture.set_policy(json!({"namespaceSelector": {}}));
        fixture.api.deny(path);
        fixture.edit(json!({"approval": {"policy": "Auto"}}));
        assert_contains(fixture.held().await, "False/Unreadable");
    }
}

#[tokio::test]
async fn an_installation_with_the_released_permissions_still_applies() {
    let api = Fixture::pending().await.api;
    for path in ["planpolicies", "planapprovals", "runs"] {
        api.deny(path);
    }
    let fixture = Fixture::start_operator(api);
    fixture.approve(DIGEST).await;
    fixture.finish_apply(1).await;
    assert_eq!(fixture.ready(), "True/Applied");
}

#[tokio::test]
async fn a_held_plan_is_refreshed_before_it_is_applied() {
    for approval in [json!({"policy": "Auto"}), json!({"approvedPlan": DIGEST})] {
        let fixture = Fixture::pending().await;
        fixture.set_policy(json!({"freeze": true}));
        fixture.edit(json!({"approval": approval}));
        fixture.held().await;
        assert!(fixture.status().next_run_at.is_some());
        fixture.skip_wait();
        fixture.api.remove("planpolicies/p");
        fixture.reconcile().await;
        assert_eq!(
            fixture.run_kind(),
            Some(RunKind::Plan(PlanKind::Apply, Cause::Interval))
        );
    }
}

#[tokio::test]
async fn a_crd_that_drops_rule_results_is_a_failure() {
    let fixture = Fixture::pending().await;
    fixture.drop_rule_results();
    fixture.set_policy(rule("Deny", "true"));
    fixture.recheck().await;
    assert_contains(
        fixture.held().await,
        "False/PlanFailed: The Workspace CRD lacks status.plan.rules",
    );
}

#[tokio::test]
async fn an_outdated_crd_is_known_until_its_failure_ends_whatever_the_message() {
    let fixture = Fixture::pending().await;
    fixture.drop_rule_results();
    fixture.set_policy(rule("Deny", "true"));
    fixture.recheck().await;

    fixture.reword_status();
    fixture.reconcile().await;
    assert!(is_crd_outdated(&fixture.status()));

    fixture.annotate(ashlar_api::REQUESTED_AT);
    fixture.reconcile().await;
    fixture
        .finish(Err(RunError::failed(Reason::PlanFailed, "Timeout.")))
        .await;
    assert!(!is_crd_outdated(&fixture.status()));
}

#[tokio::test]
async fn a_policy_that_changes_after_the_approval_is_enforced() {
    let fixture = Fixture::pending().await;
    fixture.set_policy(json!({"freeze": true}));
    fixture.review("bob", json!({}));
    assert_contains(fixture.held().await, "has frozen applies");
    let two = json!({"rules": [{"name": "two", "effect": "RequireApproval", "require": {"count": 2}}]});
    for (policy, expected) in [
        (rule("Deny", "change.after.port == 22"), "The plan is denied"),
        (two, "has 1 of 2 approvals"),
    ] {
        fixture.set_policy(policy);
        fixture.recheck().await;
        assert_contains(fixture.held().await, expected);
    }

    // The approval is still valid.
    fixture.set_policy(rule("Warn", "true"));
    fixture.recheck().await;
    assert!(matches!(&fixture.run().request.action, RunAction::Apply(params) if params.digest == DIGEST));
}
