//! Cancelling a running apply with an Operation.

use super::*;
use crate::cluster::decisions::operations::ORIGINAL_UID;

const CANCEL: &str = "operations/stop";

async fn applying() -> Fixture {
    let fixture = Fixture::approved().await;
    assert!(fixture.lock().await);
    fixture
}

async fn cancel(fixture: &Fixture) {
    let metadata =
        json!({"name": "stop", "namespace": "team", "uid": "stop", "annotations": {ORIGINAL_UID: "stop"}});
    let spec = json!({"workspace": "app", "type": "Cancel", "requester": "bob"});
    let status = json!({"phase": "Pending", "message": ""});
    fixture.api.put(
        CANCEL,
        json!({"metadata": metadata, "spec": spec, "status": status}),
    );
    fixture.reconcile().await;
    assert!(fixture.run().cancelled);
}

#[tokio::test]
async fn a_cancellation_succeeds_as_soon_as_its_hold_is_stored() {
    let fixture = applying().await;
    cancel(&fixture).await;

    let reconcile_once = async || {
        Box::pin(reconcile(&fixture.context, "team", "app"))
            .await
            .unwrap()
    };
    fixture
        .executor
        .finish(Err(RunError::Cancelled("Stopped.".to_owned())));
    reconcile_once().await;
    assert_eq!(fixture.run_kind(), Some(RunKind::StoreHolds));
    fixture.store_holds();
    reconcile_once().await;
    assert_eq!(fixture.api.get(CANCEL).unwrap()["status"]["phase"], "Succeeded");
}

// Guards: guarantee a-cancellation-lasts
#[tokio::test]
async fn deleting_a_cancellation_does_not_revive_the_approval() {
    // Without a cancellation, the approval would cover the remaining changes.
    let fixture = applying().await;
    fixture.interrupt_apply().await;
    assert!(fixture.status().continuation.is_some());

    let fixture = applying().await;
    cancel(&fixture).await;
    assert_eq!(fixture.api.get(CANCEL).unwrap()["status"]["phase"], "Running");
    fixture.api.remove(CANCEL);
    fixture.reconcile().await;
    assert_eq!(fixture.ready(), "Unknown/Stopping");
    fixture.interrupt_apply().await;
    assert_contains(fixture.held().await, "False/Cancelled");
    assert!(fixture.status().continuation.is_none());

    fixture.annotate(ashlar_api::REQUESTED_AT);
    fixture.reconcile().await;
    assert_eq!(fixture.run().request.history.consumed_approvals, [DIGEST]);
    fixture.finish_plan(OTHER, Standing::Pending).await;
    assert_contains(fixture.held().await, "False/AwaitingApproval");
    assert_eq!(fixture.status().holds, []);
}
