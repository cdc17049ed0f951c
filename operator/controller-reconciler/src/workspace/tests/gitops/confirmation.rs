//! The rule of the chart value `approvals.confirmDestroys`, and the handover as the alternative to an approval.

use super::*;

const HANDOVER: &str = "kubectl ashlar handover app -n team";
const MATCHES: &str = "Rule p/undeclared matches";

/// The fake plans always have a creation, so the rule has no selector.
async fn confirming(metadata: Value) -> Fixture {
    let fixture = tracked(metadata).await;
    let rule =
        json!({"name": "undeclared", "effect": "RequireApproval", "expression": "plan.undeclaredDestroy"});
    fixture.set_policy(json!({"rules": [rule]}));
    fixture
}

// Guards: guarantee an-undeclared-destroy-needs-approval
#[tokio::test]
async fn the_results_for_a_declared_destroy_do_not_count_for_the_deletion() {
    let fixture = confirming(json!({})).await;
    fixture.edit(json!({"mode": "Destroy"}));
    assert_eq!(prune(&fixture).await, DESTROYS);

    // The mode changes while the apply is queued, and the next plan has the same digest.
    fixture.edit(json!({"mode": "Manage"}));
    assert!(!fixture.lock().await);
    fixture
        .finish(Err(RunError::Cancelled("Stopped.".to_owned())))
        .await;
    fixture.finish_plan(DESTROY, Standing::Pending).await;
    assert_contains(outcome(&fixture).await, MATCHES);

    fixture.edit(json!({"mode": "Destroy"}));
    fixture.reconcile().await;
    fixture.finish_plan(DESTROY, Standing::Pending).await;
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

// Guards: guarantee an-undeclared-destroy-needs-approval
#[tokio::test]
async fn no_field_of_the_approval_settings_replaces_the_plan_approval() {
    let fixture = confirming(tracked_by("infra", "app")).await;
    put_application(&fixture, "infra", &[extraneous("app")], &json!({}));
    fixture.edit(json!({"approval": {"safeguards": "Disabled", "approvedPlan": DESTROY}}));
    assert_contains(prune(&fixture).await, MATCHES);

    fixture.review("bob", json!({"spec": {"digest": DESTROY}}));
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

// Guards: guarantee an-undeclared-destroy-needs-approval
#[tokio::test]
async fn a_deleted_workspace_that_awaits_approval_offers_one_handover() {
    for (entry, policy) in [(extraneous("app"), "Manual"), (desired("app"), "Auto")] {
        let fixture = tracked(tracked_by("infra", "app")).await;
        put_application(&fixture, "infra", &[entry], &json!({}));
        fixture.edit(json!({"approval": {"policy": policy}}));
        let ready = prune(&fixture).await;
        assert_eq!(ready.matches(HANDOVER).count(), 1, "{ready}");
        let obstacle = fixture.status().obstacles.remove(0);
        assert_contains(obstacle.remedy, HANDOVER);
        assert_contains(obstacle.commands.last().unwrap().clone(), "approve");

        fixture.review("bob", json!({"spec": {"digest": DESTROY, "decision": "Reject"}}));
        let ready = fixture.held().await;
        assert!(
            ready.starts_with("False/ApprovalRejected") && ready.contains(HANDOVER),
            "{ready}"
        );
    }

    // The command would fail for a Workspace that is not being deleted.
    let fixture = tracked(json!({})).await;
    fixture.edit(json!({"mode": "Destroy", "approval": {"policy": "Manual"}}));
    fixture.reconcile().await;
    fixture.finish_plan(DESTROY, Standing::Pending).await;
    assert!(!fixture.held().await.contains("handover"));
}

// Guards: guarantee an-undeclared-destroy-needs-approval
#[tokio::test]
async fn the_rule_stops_the_destroy_if_the_helm_release_is_unreadable() {
    let fixture = confirming(super::helm::from_flux()).await;
    fixture.api.fail("helmreleases", 403);
    super::helm::put_revision(&fixture, 1, "uninstalling", "app");
    assert_contains(prune(&fixture).await, MATCHES);
}

#[tokio::test]
async fn the_rule_ends_the_warning_about_an_unreadable_owner() {
    let fixture = confirming(tracked_by("infra", "app")).await;
    assert_contains(fixture.status().warnings.concat(), "approvals.confirmDestroys");
    fixture.reconcile().await;
    assert_eq!(fixture.status().warnings, [""; 0]);
}
