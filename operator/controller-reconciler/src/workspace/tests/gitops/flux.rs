//! The evidence in Kustomizations.

use super::*;

const OWN: &str = "kustomizations/infra";

fn inventory(workspace: &str) -> Value {
    json!({"entries": [{"id": format!("team_{workspace}_ashlar.dev_Workspace"), "v": "v1alpha1"}]})
}

/// Stores a Kustomization that has applied this revision, and has another Workspace in the namespace.
fn put_kustomization(fixture: &Fixture, name: &str, revision: &str) {
    let object = json!({
        "metadata": {"name": name, "namespace": "flux"},
        "spec": {"prune": true, "sourceRef": {"kind": "GitRepository", "name": "all"}},
        "status": {"inventory": inventory(name), "lastAppliedRevision": revision, "lastAttemptedRevision": revision},
    });
    fixture.api.put(&format!("kustomizations/{name}"), object);
}

/// The Kustomization `infra` has removed the Workspace in revision `b`.
async fn removed() -> Fixture {
    let labels =
        json!({"kustomize.toolkit.fluxcd.io/name": "infra", "kustomize.toolkit.fluxcd.io/namespace": "flux"});
    let fixture = tracked(json!({"labels": labels})).await;
    put_kustomization(&fixture, "infra", "b");
    fixture
}

#[tokio::test]
async fn an_inventory_is_evidence_until_the_workspace_or_the_kustomization_is_removed() {
    for patch in [
        json!({"status": {"inventory": inventory("other")}}),
        json!({"metadata": {"deletionTimestamp": TERMINATING}}),
    ] {
        let fixture = removed().await;
        fixture
            .api
            .patch(OWN, &json!({"status": {"inventory": inventory("app")}}));
        assert_contains(
            prune(&fixture).await,
            "Kustomization \"flux/infra\" still desires",
        );
        fixture.api.patch(OWN, &patch);
        assert_eq!(outcome(&fixture).await, DESTROYS);
    }
}

#[tokio::test]
async fn a_claim_counts_until_a_later_reconcile_succeeds() {
    let fixture = removed().await;
    patch_metadata(&fixture, written_by("kustomize-controller"));
    assert_contains(prune(&fixture).await, "after its deletion");
    let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": seconds_ago(0)});
    fixture
        .api
        .patch(OWN, &json!({"status": {"conditions": [ready]}}));
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn a_destroy_waits_for_a_kustomization_that_may_take_the_workspace_over() {
    let reconciling = json!([{"type": "Ready", "status": "Unknown"}]);
    let waits = "until Kustomization \"flux/new\" has seen";
    for (patch, expected) in [
        (json!({}), waits),
        (
            json!({"status": {"lastAttemptedRevision": "b", "conditions": reconciling}}),
            waits,
        ),
        (json!({"status": {"lastAttemptedRevision": "b"}}), DESTROYS),
        (
            json!({"status": {"inventory": inventory("app")}}),
            "\"flux/new\" still desires",
        ),
        (json!({"status": {"inventory": {"entries": []}}}), DESTROYS),
        (json!({"spec": {"suspend": true}}), DESTROYS),
        (json!({"spec": {"sourceRef": {"name": "other"}}}), DESTROYS),
        (
            json!({"spec": {"kubeConfig": {"secretRef": {"name": "spoke"}}}}),
            DESTROYS,
        ),
    ] {
        let fixture = removed().await;
        put_kustomization(&fixture, "new", "a");
        fixture.api.patch("kustomizations/new", &patch);
        assert_contains(prune(&fixture).await, expected);
    }
}

/// The changes to a Kustomization that has attempted this revision, and has this `Ready` condition.
fn attempted(revision: &str, status: &str, reason: &str) -> Value {
    let ready = json!({"type": "Ready", "status": status, "reason": reason});
    json!({"status": {"lastAttemptedRevision": revision, "conditions": [ready]}})
}

#[tokio::test]
async fn a_kustomization_counts_if_it_failed_to_build_or_apply_the_pruning_revision() {
    let waits = "\"flux/new\" cannot build or apply";
    let first = json!({"spec": {"targetNamespace": "team"}, "status": {"inventory": null, "lastAppliedRevision": null}});
    for (revision, reason, patch, expected) in [
        ("b", "BuildFailed", json!({}), waits),
        ("b", "ReconciliationFailed", json!({}), waits),
        ("b", "BuildFailed", first, waits),
        ("b", "HealthCheckFailed", json!({}), DESTROYS),
        ("a", "BuildFailed", json!({}), DESTROYS),
        (
            "b",
            "BuildFailed",
            json!({"status": {"lastAppliedRevision": "b"}}),
            DESTROYS,
        ),
        (
            "b",
            "BuildFailed",
            json!({"spec": {"sourceRef": {"name": "other"}}}),
            DESTROYS,
        ),
    ] {
        let fixture = removed().await;
        put_kustomization(&fixture, "new", "a");
        fixture
            .api
            .patch("kustomizations/new", &attempted(revision, "False", reason));
        fixture.api.patch("kustomizations/new", &patch);
        assert_contains(prune_since(&fixture, 700).await, expected);
    }
}

#[tokio::test]
async fn a_failure_still_counts_while_the_kustomization_retries() {
    let fixture = removed().await;
    put_kustomization(&fixture, "new", "a");
    fixture
        .api
        .patch("kustomizations/new", &attempted("b", "False", "BuildFailed"));
    assert_contains(prune_since(&fixture, 700).await, "cannot build or apply");
    fixture
        .api
        .patch("kustomizations/new", &attempted("b", "Unknown", "Progressing"));
    assert_contains(outcome(&fixture).await, "nothing shows that this has changed");
    put_kustomization(&fixture, "new", "b");
    assert_eq!(outcome(&fixture).await, DESTROYS);
}
