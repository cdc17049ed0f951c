//! The evidence in Kustomizations.

use super::*;

const OWN: &str = "namespaces/flux/kustomizations/infra";
const NEW: &str = "namespaces/flux/kustomizations/new";

fn inventory(workspace: &str) -> Value {
    json!({"entries": [{"id": format!("team_{workspace}_ashlar.dev_Workspace"), "v": "v1alpha1"}]})
}

/// Stores a Kustomization that has applied this revision, and has another Workspace in the namespace.
fn put_kustomization(fixture: &Fixture, name: &str, revision: &str) {
    put_workspace(fixture, name, name);
    let object = json!({
        "metadata": {"name": name, "namespace": "flux"},
        "spec": {"prune": true, "sourceRef": {"kind": "GitRepository", "name": "all"}},
        "status": {"inventory": inventory(name), "lastAppliedRevision": revision, "lastAttemptedRevision": revision},
    });
    fixture
        .api
        .put(&format!("namespaces/flux/kustomizations/{name}"), object);
}

/// The Kustomization `infra` has removed the Workspace in revision `b`.
async fn removed() -> Fixture {
    let labels =
        json!({"kustomize.toolkit.fluxcd.io/name": "infra", "kustomize.toolkit.fluxcd.io/namespace": "flux"});
    let fixture = tracked(json!({"labels": labels})).await;
    put_kustomization(&fixture, "infra", "b");
    fixture
}

// Guards: guarantee no-object-is-orphaned-or-duplicated
#[tokio::test]
async fn an_inventory_is_evidence_until_the_workspace_or_the_kustomization_is_removed() {
    for patch in [
        json!({"status": {"inventory": inventory("infra")}}),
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
async fn a_namesake_in_another_namespace_of_the_inventory_is_evidence() {
    let fixture = removed().await;
    let inventory = json!({"entries": [{"id": "prod_app_ashlar.dev_Workspace"}]});
    fixture
        .api
        .patch(OWN, &json!({"status": {"inventory": inventory}}));
    assert_contains(prune(&fixture).await, "\"prod/app\" may replace this one");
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
        fixture.api.patch(NEW, &patch);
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
    let since = |revision: &str, seconds, entries: Value| {
        let latest = json!({
            "lastReconciledStatus": "ReconciliationFailed", "firstReconciled": seconds_ago(seconds), "metadata": {"revision": revision},
        });
        json!({"spec": {"targetNamespace": "team"}, "status": {"history": [latest], "inventory": entries}})
    };
    for (revision, reason, patch, expected) in [
        (
            "b",
            "ReconciliationFailed",
            since("b", 2000, Value::Null),
            DESTROYS,
        ),
        (
            "b",
            "ReconciliationFailed",
            since("b", 2000, inventory("db")),
            waits,
        ),
        ("b", "ReconciliationFailed", since("b", 800, Value::Null), waits),
        ("b", "BuildFailed", since("a", 2000, Value::Null), waits),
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
        fixture.api.patch(NEW, &attempted(revision, "False", reason));
        fixture.api.patch(NEW, &patch);
        assert_contains(prune_since(&fixture, 700).await, expected);
    }
}

#[tokio::test]
async fn a_failure_still_counts_while_the_kustomization_retries() {
    let fixture = removed().await;
    put_kustomization(&fixture, "new", "a");
    fixture.api.patch(NEW, &attempted("b", "False", "BuildFailed"));
    assert_contains(prune_since(&fixture, 700).await, "cannot build or apply");
    fixture.api.patch(NEW, &attempted("b", "Unknown", "Progressing"));
    assert_contains(outcome(&fixture).await, "nothing shows that this has changed");
    put_kustomization(&fixture, "new", "b");
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn the_removal_of_a_kustomization_waits_a_while_for_one_that_is_not_ready() {
    let waits = "until Kustomization \"flux/new\" has seen";
    let other_source = json!({"spec": {"sourceRef": {"name": "other"}}});
    for (is_gone, seconds, patch, expected) in [
        (false, 60, json!({}), waits),
        (true, 60, other_source.clone(), waits),
        (false, 60, other_source, DESTROYS),
        (true, 700, json!({}), DESTROYS),
        (
            true,
            60,
            attempted("b", "True", "ReconciliationSucceeded"),
            DESTROYS,
        ),
        (true, 60, json!({"spec": {"suspend": true}}), DESTROYS),
        (
            true,
            60,
            json!({"status": {"inventory": {"entries": []}}}),
            DESTROYS,
        ),
    ] {
        let fixture = removed().await;
        match is_gone {
            true => fixture.api.remove(OWN),
            false => fixture
                .api
                .patch(OWN, &json!({"metadata": {"deletionTimestamp": TERMINATING}})),
        }
        put_kustomization(&fixture, "new", "a");
        fixture
            .api
            .patch(NEW, &attempted("a", "False", "DependencyNotReady"));
        fixture.api.patch(NEW, &patch);
        assert_contains(prune_since(&fixture, seconds).await, expected);
        assert!(!is_still_desired(&fixture));
    }
}

#[tokio::test]
async fn a_kustomization_that_applied_the_terminating_namespace_counts_until_it_succeeds() {
    for (written, expected) in [(1000, DESTROYS), (20, "\"flux/new\" applied the namespace")] {
        let mut fixture = removed().await;
        delete_namespace(&mut fixture);
        let metadata = json!({
            "labels": {"kustomize.toolkit.fluxcd.io/name": "new", "kustomize.toolkit.fluxcd.io/namespace": "flux"},
            "managedFields": [{"manager": "kustomize-controller", "time": seconds_ago(written)}],
        });
        fixture
            .api
            .patch("namespaces/team", &json!({"metadata": metadata}));
        assert_contains(prune(&fixture).await, expected);
        put_kustomization(&fixture, "new", "b");
        let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": seconds_ago(0)});
        fixture
            .api
            .patch(NEW, &json!({"status": {"conditions": [ready]}}));
        assert_eq!(outcome(&fixture).await, DESTROYS);
    }
}

#[tokio::test]
async fn a_failed_kustomization_counts_after_the_removal_of_the_old_one() {
    for is_gone in [false, true] {
        let fixture = removed().await;
        fixture
            .api
            .patch(OWN, &json!({"metadata": {"deletionTimestamp": TERMINATING}}));
        if is_gone {
            fixture.api.remove(OWN);
        }
        put_kustomization(&fixture, "new", "a");
        fixture.api.patch(NEW, &attempted("b", "False", "BuildFailed"));
        assert_contains(prune_since(&fixture, 700).await, "cannot build or apply");
        fixture.api.patch(NEW, &attempted("b", "Unknown", "Progressing"));
        assert_contains(outcome(&fixture).await, "nothing shows that this has changed");
    }
}

#[tokio::test]
async fn another_tenant_cannot_delay_a_cascade_with_a_target_namespace() {
    for (namespace, expected) in [("flux", "cannot build or apply"), ("other", DESTROYS)] {
        let fixture = removed().await;
        fixture.api.remove(OWN);
        let mut object = attempted("b", "False", "BuildFailed");
        object["metadata"] = json!({"name": "new", "namespace": namespace});
        object["spec"] = json!({"targetNamespace": "team"});
        fixture
            .api
            .put(&format!("namespaces/{namespace}/kustomizations/new"), object);
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn earlier_evidence_lasts_while_a_workspace_of_the_inventory_is_missing() {
    let fixture = removed().await;
    fixture
        .api
        .patch(OWN, &json!({"status": {"inventory": inventory("app")}}));
    assert_contains(prune(&fixture).await, "still desires");
    fixture
        .api
        .patch(OWN, &json!({"status": {"inventory": inventory("store")}}));
    assert_contains(outcome(&fixture).await, "nothing shows that this has changed");
    put_workspace(&fixture, "store", "store");
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn a_cascade_ignores_failures_that_cannot_hide_a_move() {
    let application = json!({"status": {"inventory": {"entries": [{"id": "team_web_apps_Deployment"}]}}});
    for (revision, patch, expected) in [
        ("a", json!({}), DESTROYS),
        ("b", application, DESTROYS),
        ("b", json!({"spec": {"suspend": true}}), "cannot build or apply"),
    ] {
        let fixture = removed().await;
        fixture.api.remove(OWN);
        put_kustomization(&fixture, "new", "a");
        fixture
            .api
            .patch(NEW, &attempted(revision, "False", "ReconciliationFailed"));
        fixture.api.patch(NEW, &patch);
        assert_contains(prune_since(&fixture, 700).await, expected);
    }
}
