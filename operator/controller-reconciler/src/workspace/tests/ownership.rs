//! Handing a Workspace over to another replica.

use super::*;
use crate::workspace::reconcile_if_owned;

fn hand_over(fixture: &Fixture) {
    fixture
        .context
        .ownership
        .set("own", (0..100).map(|index| index.to_string()).collect());
    assert!(!fixture.context.ownership.owns("team", "app"));
}

async fn step(fixture: &Fixture) {
    Box::pin(reconcile_if_owned(&fixture.context, "team", "app", "uid", None))
        .await
        .unwrap();
}

#[tokio::test]
async fn another_replicas_workspace_costs_no_request() {
    let fixture = Fixture::pending().await;
    hand_over(&fixture);
    fixture.edit(json!({"approval": {"policy": "Auto"}}));
    fixture.api.deny(WORKSPACE);
    step(&fixture).await;
    assert_eq!(fixture.run_kind(), None);
}

#[tokio::test]
async fn a_run_is_completed_and_reported_after_a_handover() {
    let fixture = Fixture::approved().await;
    assert!(fixture.lock().await);
    hand_over(&fixture);
    step(&fixture).await;
    assert!(!fixture.run().cancelled);
    fixture
        .executor
        .finish(Err(RunError::Cancelled("stopped".to_owned())));
    step(&fixture).await;
    step(&fixture).await;
    assert_eq!(fixture.status().last_failure.unwrap().message, "stopped");
    assert_eq!(fixture.run_kind(), None);
}
