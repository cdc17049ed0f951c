//! Handing a state over, and waiting for one.

use super::*;

fn owned_by(name: &str) -> Value {
    json!({"ashlar.dev/workspace": json!({"name": name, "uid": name}).to_string()})
}

fn awaits_prune(fixture: &Fixture) -> bool {
    let conditions = fixture.status().conditions;
    conditions
        .iter()
        .any(|condition| condition.type_ == "AwaitingPrune")
}

#[tokio::test]
async fn a_handover_ends_only_the_deletion_of_the_workspace_with_its_uid() {
    let fixture = tracked(tracked_by("infra", "app")).await;
    put_application(&fixture, "infra", &[desired("app")], &json!({}));
    hand_over(&fixture, "another");
    assert_contains(prune(&fixture).await, "False/AwaitingApproval");

    // The state records the handover even if something else is unreadable.
    fixture.api.deny("operations");
    hand_over(&fixture, "uid");
    fixture.reconcile().await;
    let request = fixture.run().request;
    assert!(matches!(
        request.action,
        RunAction::Finalize {
            delete_state: false,
            ..
        }
    ));
    assert!(request.history.record.handed_over);
    fixture.finish(Ok(Outcome::Finalized)).await;
    assert_eq!(fixture.api.get(WORKSPACE), None);
    assert_eq!(fixture.event_reasons().last().unwrap(), "StateHandedOver");
}

#[tokio::test]
async fn a_handover_cancels_a_destroy_that_is_queued_or_running() {
    for is_running in [false, true] {
        let fixture = tracked(json!({})).await;
        assert_eq!(prune(&fixture).await, DESTROYS);
        if is_running {
            assert!(fixture.lock().await);
        } else {
            fixture.executor.acquire_lock();
        }
        hand_over(&fixture, "uid");
        fixture.reconcile().await;
        assert!(fixture.run().cancelled, "{is_running}");
    }
}

#[tokio::test]
async fn a_dependency_is_not_destroyed_between_a_handover_and_its_successor() {
    for (is_handed_over, expected) in [(false, DESTROYS), (true, "team/tfstate-default-web")] {
        let fixture = tracked(json!({})).await;
        let mut annotations = owned_by("web");
        let record = json!({"dependencies": ["team/app"], "handedOver": is_handed_over});
        annotations["ashlar.dev/record"] = json!(record.to_string());
        let metadata = json!({
            "name": "tfstate-default-web", "namespace": "team", "annotations": annotations,
            "labels": {"tfstate": "true", "tfstateWorkspace": "default", "tfstateSecretSuffix": "web"},
        });
        fixture
            .api
            .put("secrets/tfstate-default-web", json!({"metadata": metadata}));
        assert_contains(prune(&fixture).await, expected);
        if is_handed_over {
            put_workspace(&fixture, "web2", "web");
            assert_contains(fixture.held().await, "team/web2");
        }
    }
}

// Guards: guarantee ashlar-explains-a-blocked-sync
#[tokio::test]
async fn a_successor_awaits_a_prune_only_in_manage_mode_and_the_application_of_the_owner() {
    let delete = "`kubectl delete workspaces.ashlar.dev old -n team`";
    for (application, mode, advice, expected) in [
        ("infra", "Manage", delete, true),
        ("other", "Manage", delete, false),
        ("infra", "PlanOnly", "set spec.mode to Manage", false),
    ] {
        let fixture = Fixture::applied().await;
        patch_metadata(&fixture, tracked_by(application, "app"));
        fixture.edit(json!({"mode": mode}));
        put_workspace(&fixture, "old", "app");
        fixture
            .api
            .patch(STATE, &json!({"metadata": {"annotations": owned_by("old")}}));
        let ready = fixture.held().await;
        assert!(ready.starts_with("False/AwaitingHandover"), "{ready}");
        assert_contains(ready, advice);
        assert_eq!(awaits_prune(&fixture), expected, "{application} {mode}");

        fixture.api.deny("workspaces/old");
        assert_contains(fixture.held().await, "False/Unreadable");
        assert!(!awaits_prune(&fixture));
    }
}

#[tokio::test]
async fn a_successor_names_a_protection_until_it_matches_the_owner() {
    let fixture = Fixture::applied().await;
    put_workspace(&fixture, "old", "app");
    fixture
        .api
        .patch("workspaces/old", &json!({"spec": {"deletionProtection": true}}));
    fixture
        .api
        .patch(STATE, &json!({"metadata": {"annotations": owned_by("old")}}));
    for is_protected in [false, true] {
        fixture.edit(json!({"deletionProtection": is_protected}));
        let ready = fixture.held().await;
        assert!(ready.starts_with("False/AwaitingHandover"), "{ready}");
        assert_eq!(
            ready.contains("spec.deletionProtection"),
            !is_protected,
            "{ready}"
        );
    }
}

#[tokio::test]
async fn an_indirect_dependent_awaits_a_prune_only_by_its_own_application() {
    for (application, mode, expected) in [
        ("infra", "Manage", true),
        ("other", "Manage", false),
        ("infra", "PlanOnly", false),
    ] {
        let fixture = Fixture::applied().await;
        patch_metadata(&fixture, tracked_by(application, "app"));
        for (name, suffix) in [("net", "net"), ("net2", "net"), ("db", "db")] {
            put_workspace(&fixture, name, suffix);
        }
        let state = json!({"metadata": {"annotations": owned_by("net")}});
        fixture.api.put("secrets/tfstate-default-net", state);
        let ready = json!({
            "type": "Ready", "status": "False", "reason": "AwaitingHandover", "message": "", "lastTransitionTime": TERMINATING,
        });
        let successor = json!({"spec": {"mode": mode}, "status": {"conditions": [ready]}});
        fixture.api.patch("workspaces/net2", &successor);
        fixture.api.patch(
            "workspaces/db",
            &json!({"spec": {"dependsOn": [{"name": "net2"}]}}),
        );
        fixture.edit(json!({"dependsOn": [{"name": "db"}], "variables": [{"name": "size", "value": 2}]}));
        let ready = fixture.held().await;
        assert!(ready.starts_with("False/DependencyNotReady"), "{ready}");
        assert_eq!(ready.contains("team/net2 waits until"), expected, "{ready}");
        assert_eq!(awaits_prune(&fixture), expected, "{application} {mode}");
    }
}

#[tokio::test]
async fn a_handover_in_a_terminating_namespace_protects_the_dependencies() {
    for (is_handed_over, expected) in [(false, DESTROYS), (true, "team/tfstate-default-web")] {
        let mut fixture = tracked(json!({})).await;
        delete_namespace(&mut fixture);
        let mut state = moved_state("web", "team");
        let record = json!({"dependencies": ["team/app"], "handedOver": is_handed_over});
        state["metadata"]["annotations"]["ashlar.dev/record"] = json!(record.to_string());
        put_moved_state(&fixture, state);
        // This one has not adopted the state.
        put_workspace(&fixture, "web", "web");
        assert_contains(prune(&fixture).await, expected);
    }
}
