//! The owners of output objects. The garbage collector's part is tested on a cluster.

use sha2::{Digest, Sha256};

use super::*;

const OUTPUTS: &str = "configmaps/out";

async fn published() -> Fixture {
    let fixture = Fixture::applied().await;
    fixture.api.patch(STATE, &json!({"metadata": {"uid": "state"}}));
    fixture.edit(json!({"outputs": {"configMapRef": {"name": "out"}}}));
    fixture.reconcile().await;
    fixture
}

fn owners(fixture: &Fixture) -> Vec<Value> {
    let object = fixture.api.get(OUTPUTS).unwrap();
    object["metadata"]["ownerReferences"].as_array().unwrap().clone()
}

fn owner_kinds(fixture: &Fixture) -> Vec<Value> {
    Vec::from_iter(owners(fixture).into_iter().map(|owner| owner["kind"].clone()))
}

#[tokio::test]
async fn an_object_gains_the_anchor_during_a_suspension_and_is_adopted_through_it() {
    let fixture = published().await;
    assert_eq!(owner_kinds(&fixture), ["Workspace", "Lease"]);
    assert_eq!(
        fixture.api.list("leases")[0]["metadata"]["ownerReferences"][0]["uid"],
        "state"
    );
    let both = owners(&fixture);
    for (remaining, name, is_suspended) in [(&both[0], "app", true), (&both[1], "former", false)] {
        let metadata =
            json!({"ownerReferences": [remaining], "annotations": {"ashlar.dev/outputs-of": name}});
        fixture.api.patch(OUTPUTS, &json!({"metadata": metadata}));
        fixture.edit(json!({"suspend": is_suspended}));
        fixture.reconcile().await;
        assert_eq!(owners(&fixture), both, "{name}");
    }
}

/// The suspension leaves only the operator's own write, as when the ServiceAccount may not change owners.
#[tokio::test]
async fn an_annotated_object_gains_the_anchor_only_in_addition_to_another_owner() {
    let fixture = published().await;
    fixture.edit(json!({"suspend": true}));
    let other = json!({"apiVersion": "infra.contrib.fluxcd.io/v1alpha2", "kind": "Terraform", "name": "app", "uid": "other"});
    for (references, name, expected) in [
        (json!([other]), "app", vec!["Terraform", "Lease"]),
        (json!([other]), "db", vec!["Terraform"]),
        (json!([]), "app", vec![]),
    ] {
        let metadata = json!({"ownerReferences": references, "annotations": {"ashlar.dev/outputs-of": name}});
        fixture.api.patch(OUTPUTS, &json!({"metadata": metadata}));
        fixture.reconcile().await;
        assert_eq!(owner_kinds(&fixture), expected, "{metadata}");
    }
}

#[tokio::test]
async fn a_workspace_that_awaits_its_destroy_restores_an_object_without_owning_it() {
    let fixture = published().await;
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    assert_contains(prune(&fixture).await, "False/AwaitingApproval");
    fixture.api.remove(OUTPUTS);
    fixture.reconcile().await;
    assert_eq!(owner_kinds(&fixture), ["Lease"]);
}

/// Stores the Application with this running sync. Its comparison of revision `b` has the Workspace.
fn put_syncing(fixture: &Fixture, sync: Value) {
    let state = json!({"phase": "Running", "operation": {"sync": sync}});
    put_application(
        fixture,
        "infra",
        &[desired("app")],
        &json!({"status": {"operationState": state}}),
    );
}

// Guards: guarantee outputs-last-as-long-as-the-resources
#[tokio::test]
async fn the_anchor_outlasts_a_retaining_workspace_only_for_a_next_user_or_an_orphan_deletion() {
    type Prepare = fn(&Fixture);
    let cases: [(&str, Prepare, bool); 10] = [
        ("removal", |_| {}, false),
        (
            "prune of a revision that has not been compared",
            |f| put_syncing(f, json!({"revision": "c", "prune": true})),
            false,
        ),
        ("forced sync", |f| put_syncing(f, json!({"revision": "c"})), true),
        (
            "forced sync with prune",
            |f| put_syncing(f, json!({"revision": "b", "prune": true})),
            true,
        ),
        (
            "move",
            |f| {
                put_syncing(f, json!({"revision": "c", "prune": true}));
                put_application(f, "new", &[desired("app")], &json!({}));
            },
            true,
        ),
        (
            "Run from during the deletion",
            |f| f.api.put("runs/late", ownerless(TERMINATING)),
            false,
        ),
        (
            "rename",
            |f| put_application(f, "infra", &[extraneous("app"), desired("app2")], &json!({})),
            true,
        ),
        ("handover", |f| hand_over(f, "uid"), true),
        ("successor", |f| put_workspace(f, "app2", "app"), true),
        (
            "orphan",
            |f| f.api.put("runs/orphan", ownerless("2020-01-01T00:00:00Z")),
            true,
        ),
    ];
    for (name, prepare, is_kept) in cases {
        let fixture = published().await;
        patch_metadata(&fixture, tracked_by("infra", "app"));
        prepare(&fixture);
        fixture.delete();
        fixture.reconcile().await;
        assert_eq!(fixture.api.list("leases").len(), 1, "{name}");
        fixture.finish(Ok(Outcome::Finalized)).await;
        assert_eq!(fixture.api.get(WORKSPACE), None, "{name}");
        assert_eq!(fixture.api.list("leases").len(), usize::from(is_kept), "{name}");
    }
}

#[tokio::test]
async fn a_failed_request_for_the_applications_is_retried_before_the_anchor_is_released() {
    let fixture = published().await;
    patch_metadata(&fixture, tracked_by("infra", "app"));
    fixture.delete();
    fixture.reconcile().await;
    fixture.api.fail("applications", 500);
    fixture.executor.finish(Ok(Outcome::Finalized));
    let error = Box::pin(reconcile(&fixture.context, "team", "app"))
        .await
        .unwrap_err();
    assert_contains(error.to_string(), "Failed to list applications");
    fixture.api.allow_all();
    fixture.reconcile().await;
    assert_eq!(fixture.api.get(WORKSPACE), None);
    assert!(fixture.api.list("leases").is_empty());
}

/// The object belongs only to the anchor of the state of the deleted Workspace `db`. Also returns that Lease's key.
async fn left_by_another_state() -> (Fixture, String) {
    let fixture = published().await;
    let name = format!(
        "ashlar-outputs-{}",
        hex::encode(&Sha256::digest("tfstate-default-db")[..10])
    );
    let lease = format!("leases/{name}");
    fixture.api.put(&lease, json!({"metadata": {"name": name}}));
    fixture.api.put("secrets/tfstate-default-db", state_of("db"));
    let owner =
        json!({"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "name": name, "uid": "lease"});
    let metadata = json!({"ownerReferences": [owner], "annotations": {"ashlar.dev/outputs-of": "db"}});
    fixture.api.patch(OUTPUTS, &json!({"metadata": metadata}));
    (fixture, lease)
}

#[tokio::test]
async fn an_object_of_another_state_is_adopted_unless_that_state_has_a_next_user() {
    type Prepare = fn(&Fixture);
    let cases: [(&str, Prepare, bool); 4] = [
        ("abandoned", |_| {}, true),
        ("named", |f| put_workspace(f, "db2", "db"), false),
        (
            "written by another Workspace",
            |f| put_workspace(f, "db", "other"),
            false,
        ),
        (
            "handed over",
            |f| {
                let annotations = json!({"ashlar.dev/record": r#"{"handedOver":true}"#});
                f.api.patch(
                    "secrets/tfstate-default-db",
                    &json!({"metadata": {"annotations": annotations}}),
                );
            },
            false,
        ),
    ];
    for (name, prepare, is_adopted) in cases {
        let (fixture, _) = left_by_another_state().await;
        prepare(&fixture);
        fixture.reconcile().await;
        assert_eq!(fixture.ready() != "False/OutputsFailed", is_adopted, "{name}");
        let has_former_owner = owners(&fixture).iter().any(|owner| owner["uid"] == "lease");
        assert_eq!(has_former_owner, !is_adopted, "{name}");
    }
}

#[tokio::test]
async fn an_adopted_object_outlasts_the_other_state_even_if_its_owners_cannot_be_changed() {
    let (fixture, lease) = left_by_another_state().await;
    fixture.api.deny_owner_changes(OUTPUTS);
    fixture.reconcile().await;
    assert!(fixture.ready().starts_with("True/"));
    assert_eq!(owner_kinds(&fixture), ["Lease"]);
    let lease = fixture.api.get(&lease).unwrap();
    assert_eq!(lease["metadata"]["ownerReferences"][0]["kind"], "Lease");
}
