//! Operations whose run or Workspace does not exist, or whose plan has a check.

use std::sync::atomic::{AtomicBool, Ordering};

use ashlar_api::CheckPhase;
use ashlar_testkit::fake_api::Failure;
use kube::runtime::controller::Action;

use super::*;
use crate::{
    cluster::decisions::operations::{ACCEPTED_BY, ORIGINAL_UID},
    workspace::{memo::FIRST_RETRY, report_orphaned_operation},
};

const OPERATION: &str = "operations/request";
const DELETED: &str = "Failed: Workspace \"app\" was deleted";

/// Stores a verified Operation. `spec` lacks the Workspace and the requester.
fn request(fixture: &Fixture, mut spec: Value) {
    (spec["workspace"], spec["requester"]) = (json!("app"), json!("bob"));
    let metadata = json!({"name": "request", "namespace": "team", "uid": "request", "annotations": {ORIGINAL_UID: "request"}});
    let status = json!({"phase": "Pending", "message": ""});
    fixture.api.put(
        OPERATION,
        json!({"metadata": metadata, "spec": spec, "status": status}),
    );
}

fn phase_and_message(fixture: &Fixture) -> String {
    let status = fixture.api.get(OPERATION).unwrap()["status"].take();
    let field = |name: &str| status[name].as_str().unwrap();
    format!("{}: {}", field("phase"), field("message"))
}

#[tokio::test]
async fn a_cancellation_fails_if_its_run_is_not_in_progress() {
    let (idle, busy) = (Fixture::applied().await, Fixture::approved().await);
    for fixture in [&idle, &busy] {
        request(fixture, json!({"type": "Cancel", "run": "typo"}));
        fixture.reconcile().await;
        assert_eq!(
            phase_and_message(fixture),
            "Failed: Run \"typo\" is not in progress."
        );
    }
    assert!(!busy.run().cancelled);

    request(&idle, json!({"type": "Cancel"}));
    idle.reconcile().await;
    assert_eq!(
        phase_and_message(&idle),
        "Succeeded: No plan or apply is in progress."
    );
}

/// Reconciles once, while only the first list of Operations fails.
async fn reconcile_with_failed_list(fixture: &Fixture) -> Action {
    let has_failed = AtomicBool::new(false);
    fixture.api.intercept(move |_, request| {
        let is_list = request.path.to_string() == "operations";
        match is_list && !has_failed.swap(true, Ordering::SeqCst) {
            true => Err(Failure::new(500, "unavailable")),
            false => Ok(()),
        }
    });
    let action = Box::pin(reconcile(&fixture.context, "team", "app")).await;
    action.unwrap()
}

#[tokio::test]
async fn a_failed_list_of_operations_is_retried_soon() {
    let fixture = Fixture::applied().await;
    request(&fixture, json!({"type": "Cancel"}));

    let action = reconcile_with_failed_list(&fixture).await;

    assert_eq!(phase_and_message(&fixture), "Pending: ");
    assert_eq!(action, Action::requeue(FIRST_RETRY));
}

// Guards: guarantee a-cancellation-lasts
#[tokio::test]
async fn an_apply_is_not_confirmed_after_a_failed_list_of_operations() {
    let fixture = Fixture::approved().await;
    fixture.executor.acquire_lock();
    request(&fixture, json!({"type": "Cancel"}));

    reconcile_with_failed_list(&fixture).await;

    assert!(fixture.run().cancelled);
}

/// An Operation that the Workspace has accepted.
async fn accepted() -> Fixture {
    let fixture = Fixture::new().await;
    request(&fixture, json!({"type": "StateRemove", "address": "a.b"}));
    fixture.reconcile().await;
    let operation = fixture.api.get(OPERATION).unwrap();
    assert_eq!(operation["metadata"]["annotations"][ACCEPTED_BY], "uid");
    fixture
}

async fn report_orphan(fixture: &Fixture) -> String {
    let operation = serde_json::from_value(fixture.api.get(OPERATION).unwrap()).unwrap();
    report_orphaned_operation(&fixture.context, operation, "No Workspace.")
        .await
        .unwrap();
    phase_and_message(fixture)
}

#[tokio::test]
async fn only_an_accepted_operation_fails_without_its_workspace() {
    let fixture = accepted().await;
    assert_contains(report_orphan(&fixture).await, DELETED);

    request(&fixture, json!({"type": "StateRemove", "address": "a.b"}));
    assert_contains(report_orphan(&fixture).await, "Pending: No Workspace.");
    let writes = fixture.api.writes();
    report_orphan(&fixture).await;
    assert_eq!(fixture.api.writes(), writes);

    // An earlier release accepted it without the annotation.
    fixture
        .api
        .patch(OPERATION, &json!({"status": {"phase": "AwaitingApproval"}}));
    assert_contains(report_orphan(&fixture).await, DELETED);
}

#[tokio::test]
async fn a_preview_of_a_new_workspace_is_allowed_after_that_workspace_was_reported_missing() {
    let fixture = Fixture::new().await;
    let allow = async || {
        let operation = serde_json::from_value(fixture.api.get(OPERATION).unwrap()).unwrap();
        let (operations, client) = (&fixture.context.operations, &fixture.context.client);
        let verified = operations.verify_without_workspace(client, &operation, None);
        verified.await.unwrap()
    };

    request(&fixture, json!({"type": "Preview"}));
    assert_contains(report_orphan(&fixture).await, "Pending: No Workspace.");
    assert!(allow().await);
    assert_contains(phase_and_message(&fixture), "Succeeded");

    for annotations in [
        json!({ACCEPTED_BY: "deleted"}),
        json!({ORIGINAL_UID: "restored"}),
        json!({ORIGINAL_UID: null}),
    ] {
        request(&fixture, json!({"type": "Preview"}));
        let patch = json!({"metadata": {"annotations": annotations}});
        fixture.api.patch(OPERATION, &patch);
        assert!(!allow().await, "{patch}");
    }
}

#[tokio::test]
async fn an_operation_does_not_run_against_a_recreated_workspace() {
    let api = accepted().await.api;
    let spec = api.get(WORKSPACE).unwrap()["spec"].take();
    let metadata = json!({"name": "app", "namespace": "team", "uid": "successor", "generation": 1});
    api.put(WORKSPACE, json!({"metadata": metadata, "spec": spec}));
    let fixture = Fixture::start_operator(api);
    fixture.reconcile().await;
    assert_contains(phase_and_message(&fixture), DELETED);
    assert!(matches!(
        fixture.run_kind(),
        Some(RunKind::Plan(PlanKind::Apply, _))
    ));
}

#[tokio::test]
async fn an_operation_waits_for_its_check_and_fails_if_that_denies_it() {
    let fixture = Fixture::applied().await;
    fixture.set_policy(checks::policy("Deny"));
    request(&fixture, json!({"type": "StateRemove", "address": "a.b"}));
    fixture.reconcile().await;
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "forget a.b")
        .await;
    checks::end(&fixture, CheckPhase::Inconclusive).await;
    assert_contains(
        phase_and_message(&fixture),
        "Pending: The check of rule p/r is inconclusive.",
    );
    fixture.annotate(ashlar_api::REQUESTED_AT);
    assert_contains(fixture.held().await, "CheckPending");
    checks::end(&fixture, CheckPhase::Matched).await;
    assert_contains(phase_and_message(&fixture), "Failed: Rule p/r matches.");
    assert_eq!(fixture.checker.0.lock().released, [OTHER]);
}
