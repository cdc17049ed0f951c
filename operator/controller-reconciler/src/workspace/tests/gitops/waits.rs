//! A Workspace and an Argo CD sync wait for each other.

use super::*;

/// The changes to an Application whose sync has applied or pruned only `app`.
fn syncing(status: &str, phase: &str) -> Value {
    let mut result = desired("app");
    (result["status"], result["hookPhase"]) = (json!(status), json!(phase));
    json!({"status": {"operationState": {"phase": "Running", "syncResult": {"resources": [result]}}}})
}

/// The Workspace is deleted, and `web` depends on it.
async fn with_dependent() -> Fixture {
    let fixture = tracked(tracked_by("infra", "app")).await;
    let spec = json!({"source": {}, "dependsOn": [{"name": "app"}]});
    let status = json!({"state": fixture.status().state});
    let object = json!({"metadata": tracked_by("infra", "web"), "spec": spec, "status": status});
    fixture.api.put("workspaces/web", object);
    fixture.delete();
    fixture
}

// Guards: guarantee ashlar-explains-a-blocked-sync
#[tokio::test]
async fn a_deletion_names_the_dependent_that_the_sync_has_not_reached() {
    let finalizers = ["resources-finalizer.argocd.argoproj.io"];
    let cascade = json!({"metadata": {"deletionTimestamp": TERMINATING, "finalizers": finalizers}});
    let pruning = syncing("Pruned", "Succeeded");
    let delete = "`kubectl delete workspaces.ashlar.dev web -n team`";
    for (dependent, patch, expected) in [
        (
            desired("web"),
            &pruning,
            "`argocd app sync argocd/infra --async` without --prune",
        ),
        (extraneous("web"), &pruning, delete),
        (desired("web"), &cascade, delete),
    ] {
        let fixture = with_dependent().await;
        put_application(&fixture, "infra", &[extraneous("app"), dependent], patch);
        assert_contains(fixture.held().await, expected);
        assert_eq!(fixture.ready(), "False/DependentsExist");
        assert_contains(fixture.status().obstacles.remove(0).remedy, expected);

        let deleted = json!({"metadata": {"deletionTimestamp": TERMINATING}});
        fixture.api.patch("workspaces/web", &deleted);
        assert!(!fixture.held().await.contains("argocd/infra"));
    }
}

#[tokio::test]
async fn without_the_application_the_advice_is_conditional() {
    let fixture = with_dependent().await;
    assert_contains(fixture.held().await, "If the sync of Application \"infra\" waits");

    // Helm charts also set this label.
    let labels = json!({"app.kubernetes.io/instance": "infra"});
    patch_metadata(
        &fixture,
        json!({"annotations": {"argocd.argoproj.io/tracking-id": null}, "labels": labels}),
    );
    assert!(!fixture.held().await.contains("argocd"));
    sync(&fixture);
    assert_contains(fixture.held().await, "If the sync of Application \"infra\" waits");
}

#[tokio::test]
async fn evidence_is_reported_although_a_dependent_prevents_the_plan() {
    let fixture = with_dependent().await;
    put_application(&fixture, "infra", &[desired("app"), desired("web")], &json!({}));
    assert_contains(fixture.held().await, "`kubectl ashlar handover app -n team`");
    assert_eq!(fixture.ready(), "False/DependentsExist");
    assert!(is_still_desired(&fixture));
}

// Guards: guarantee ashlar-explains-a-blocked-sync
#[tokio::test]
async fn an_input_or_a_dependency_in_a_later_wave_is_named() {
    let secret = json!({"kind": "Secret", "namespace": "team", "name": "late", "status": "OutOfSync"});
    for (spec, entry, expected) in [
        (
            json!({"variablesFrom": [{"kind": "Secret", "name": "late"}]}),
            secret,
            "--resource :Secret:team/late`",
        ),
        (
            json!({"dependsOn": [{"name": "net"}], "variables": [{"name": "size", "value": 2}]}),
            desired("net"),
            "--resource ashlar.dev:Workspace:team/net`",
        ),
    ] {
        let fixture = tracked(tracked_by("infra", "app")).await;
        fixture.edit(spec);
        sync(&fixture);
        put_application(
            &fixture,
            "infra",
            &[desired("app"), entry],
            &syncing("Synced", "Running"),
        );
        assert_contains(fixture.held().await, expected);
    }
}

#[tokio::test]
async fn an_input_whose_name_is_part_of_the_awaited_one_is_not_named() {
    let fixture = tracked(tracked_by("infra", "app")).await;
    fixture.edit(json!({"variablesFrom": [{"kind": "Secret", "name": "db-prod"}]}));
    sync(&fixture);
    let existing = json!({"kind": "Secret", "namespace": "team", "name": "db", "status": "OutOfSync"});
    put_application(
        &fixture,
        "infra",
        &[desired("app"), existing],
        &syncing("Synced", "Running"),
    );

    let message = fixture.held().await;
    assert!(!message.contains("--resource"), "{message}");
}

#[tokio::test]
async fn an_approval_cannot_be_committed_while_the_sync_waits() {
    let fixture = Fixture::pending().await;
    patch_metadata(&fixture, tracked_by("infra", "app"));
    for (phase, waits) in [("Running", true), ("Succeeded", false)] {
        put_application(&fixture, "infra", &[desired("app")], &syncing("Synced", phase));
        sync(&fixture);
        let message = fixture.held().await;
        assert_eq!(message.contains("applies no later commit"), waits, "{message}");
        assert!(message.ends_with(DIGEST), "{message}");
    }
}
