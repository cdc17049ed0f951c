//! Deleting a Workspace.

use ashlar_controller_model::run::request::{Configuration, Inputs};

use super::*;

fn deletes_state(fixture: &Fixture) -> bool {
    let RunAction::Finalize { delete_state, .. } = fixture.run().request.action else {
        panic!("not finalizing: {:?}", fixture.run_kind())
    };
    delete_state
}

async fn deleted(spec: Value) -> Fixture {
    let fixture = Fixture::applied().await;
    fixture.edit(spec);
    fixture.delete();
    fixture.reconcile().await;
    fixture
}

#[tokio::test]
async fn retain_removes_the_finalizer_only_after_the_state_is_released() {
    let fixture = deleted(json!({})).await;
    fixture
        .finish(Err(RunError::failed(Reason::LockFailed, "Denied.")))
        .await;
    assert_eq!(fixture.ready(), "False/Unreadable");
    assert!(!deletes_state(&fixture));
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!((fixture.api.get(WORKSPACE), fixture.run_kind()), (None, None));
}

#[tokio::test]
async fn destroy_passes_the_gate_and_then_deletes_the_empty_state() {
    let fixture = deleted(json!({"deletionPolicy": "Destroy"})).await;
    fixture.finish_plan("sha256:dd", Standing::Pending).await;
    assert_eq!(
        (&*fixture.ready(), fixture.run_kind()),
        ("False/AwaitingApproval", None)
    );
    fixture.approve("sha256:dd").await;
    fixture.finish_apply(0).await;
    assert!(deletes_state(&fixture));
    assert_eq!(fixture.status().state.unwrap().resource_count, 0);
    fixture.api.remove(STATE);
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!(fixture.api.get(WORKSPACE), None);
}

// Guards: guarantee every-deletion-ends
#[tokio::test]
async fn retain_ends_a_deletion_whose_destroy_has_failed() {
    let fixture = deleted(json!({"deletionPolicy": "Destroy"})).await;
    fixture.finish_plan("sha256:dd", Standing::Pending).await;
    fixture.approve("sha256:dd").await;
    fixture
        .finish(Err(RunError::failed(Reason::ApplyFailed, "Denied.")))
        .await;
    assert_contains(fixture.held().await, "False/ApplyFailed");

    fixture.edit(json!({"deletionPolicy": "Retain"}));
    fixture.reconcile().await;
    assert!(!deletes_state(&fixture));

    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!(fixture.api.get(WORKSPACE), None);
}

#[tokio::test]
async fn the_ownerless_objects_of_a_deletion_end_with_it_but_orphaned_ones_remain() {
    let fixture = deleted(json!({})).await;
    let objects = [
        ("earlier", "2025-12-31T23:59:59Z"),
        ("later", "2026-01-01T00:00:00Z"),
    ];
    for resource in ["plans", "runs"] {
        for (name, created) in objects {
            fixture.api.put(&format!("{resource}/{name}"), ownerless(created));
        }
    }
    fixture.review("bob", json!({"spec": {"digest": OTHER}}));
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!(fixture.api.get(WORKSPACE), None);
    assert!(fixture.api.list("planapprovals").is_empty());
    for resource in ["plans", "runs"] {
        let exists = objects.map(|(name, _)| fixture.api.get(&format!("{resource}/{name}")).is_some());
        assert_eq!(exists, [true, false], "{resource}");
    }
}

#[tokio::test]
async fn switching_to_destroy_while_finalizing_keeps_the_finalizer() {
    let fixture = deleted(json!({})).await;
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert!(matches!(
        fixture.run_kind(),
        Some(RunKind::Plan(PlanKind::Destroy, _))
    ));
}

#[tokio::test]
async fn a_read_only_mode_retains_the_resources_with_a_warning() {
    let fixture = deleted(json!({"deletionPolicy": "Destroy", "mode": "Observe"})).await;
    assert!(!deletes_state(&fixture));
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!(fixture.event_reasons().last().unwrap(), "ResourcesRetained");

    // Releasing the state would write it.
    let fixture = deleted(json!({"deletionPolicy": "Destroy", "mode": "PlanOnly"})).await;
    assert_eq!((fixture.api.get(WORKSPACE), fixture.run_kind()), (None, None));
    assert_eq!(fixture.event_reasons().last().unwrap(), "ResourcesRetained");
}

#[tokio::test]
async fn a_destroy_without_inputs_uses_the_last_applied_plan_and_current_credentials() {
    let fixture =
        deleted(json!({"deletionPolicy": "Destroy", "variablesFrom": [{"kind": "Secret", "name": "gone"}]}))
            .await;
    let request = fixture.run().request;
    let RunAction::Plan(params) = &request.action else {
        panic!("not a plan")
    };
    assert!(matches!(&params.configuration, Configuration::LastApplied(digest) if digest == DIGEST));
    assert!(matches!(&params.inputs, Inputs::Remaining(Ok(inputs)) if inputs.env[0].value == "hunter22"));
    fixture.finish_plan("sha256:dd", Standing::Pending).await;
    fixture.approve("sha256:dd").await;
    fixture.rotate_secret();
    assert!(!fixture.lock().await);
    fixture.finish(Err(RunError::Abandoned)).await;
    assert!(fixture.lock().await);
}

#[tokio::test]
async fn deletion_cancels_an_apply_and_waits_for_it() {
    let fixture = Fixture::approved().await;
    assert!(fixture.lock().await);
    fixture.delete();
    fixture.reconcile().await;
    assert!(fixture.run().cancelled);
    assert_eq!(fixture.ready(), "Unknown/Stopping");
}

#[tokio::test]
async fn a_read_error_during_a_deletion_loses_no_rejection() {
    for resource in ["operations", "planapprovals"] {
        let fixture = Fixture::applied().await;
        fixture.edit(json!({"variables": [{"name": "size", "value": 2}]}));
        fixture.reconcile().await;
        fixture
            .finish_plan_with(OTHER, Standing::Pending, "delete a.b")
            .await;
        fixture.review("bob", json!({"spec": {"decision": "Reject", "digest": OTHER}}));
        fixture.delete();
        fixture.api.deny(resource);
        if resource == "planapprovals" {
            assert_contains(fixture.held().await, "/Unreadable");
            fixture.api.allow_all();
        }
        fixture.reconcile().await;
        assert!(!deletes_state(&fixture), "{resource}");
        let request = fixture.run().request;
        assert_eq!(request.history.record.holds[0].changes, parse("delete a.b"));
    }
}

/// Stores the Workspace `new`, which names the state of `app`.
fn put_successor(fixture: &Fixture, deleted_at: Option<&str>) {
    let metadata = json!({"name": "new", "namespace": "team", "uid": "new", "deletionTimestamp": deleted_at});
    let spec = json!({"source": {}, "state": {"secretSuffix": "app"}});
    fixture
        .api
        .put("workspaces/new", json!({"metadata": metadata, "spec": spec}));
}

#[tokio::test]
async fn after_a_handover_the_former_owner_does_not_wait_for_its_successor() {
    let fixture = Fixture::applied().await;
    put_successor(&fixture, None);
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    fixture.delete();
    fixture.reconcile().await;
    assert!(!deletes_state(&fixture));
    let request = fixture.run().request;
    let RunAction::Finalize {
        successor: Some(owner),
        ..
    } = &request.action
    else {
        panic!("the state is not handed over")
    };
    assert_eq!(owner.name, "new");

    // The operator restarts before it reads the result, and the successor is deleted in the meantime.
    let annotations = json!({"ashlar.dev/workspace": json!(owner).to_string()});
    fixture
        .api
        .patch(STATE, &json!({"metadata": {"annotations": annotations}}));
    put_successor(&fixture, Some("2026-01-01T00:00:00Z"));
    let fixture = Fixture::start_operator(fixture.api);
    fixture.reconcile().await;
    assert_eq!((fixture.api.get(WORKSPACE), fixture.run_kind()), (None, None));
}

/// The destroy of `app` is planned under `Auto`, while `new` names its state and has these fields.
async fn shared_with(spec: Value) -> Fixture {
    let fixture = Fixture::applied().await;
    put_successor(&fixture, None);
    fixture.api.patch("workspaces/new", &json!({"spec": spec}));
    fixture.edit(json!({"deletionPolicy": "Destroy", "approval": {"policy": "Auto"}}));
    fixture.delete();
    fixture.reconcile().await;
    fixture.finish_plan("sha256:dd", Standing::Pending).await;
    assert_contains(fixture.held().await, "False/AwaitingApproval");
    assert_eq!(fixture.status().obstacles[0].reason, "StateInUse");
    fixture
}

#[tokio::test]
async fn a_state_that_another_workspace_names_is_handed_over_once_that_one_manages_it() {
    for mode in ["PlanOnly", "Observe", "Destroy", "Future"] {
        let fixture = shared_with(json!({"mode": mode, "suspend": true})).await;
        fixture
            .api
            .patch("workspaces/new", &json!({"spec": {"mode": "Manage"}}));
        fixture.reconcile().await;
        assert!(!deletes_state(&fixture), "{mode}");
    }
}

#[tokio::test]
async fn the_destroy_of_a_shared_state_needs_no_approval_once_the_other_workspace_is_being_deleted() {
    let fixture = shared_with(json!({"mode": "PlanOnly"})).await;
    put_successor(&fixture, Some("2026-01-01T00:00:00Z"));
    assert!(fixture.starts_apply().await);

    // The confirmation notices a Workspace that appears while the destroy is queued.
    put_successor(&fixture, None);
    fixture
        .api
        .patch("workspaces/new", &json!({"spec": {"mode": "Observe"}}));
    assert!(!fixture.lock().await);
}
