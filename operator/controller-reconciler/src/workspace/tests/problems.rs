//! The problem and the waits that the status records for the metrics.

use ashlar_api::FINALIZER;
use ashlar_controller_model::reporting::bookkeeping::{Bookkeeping, Ongoing};

use super::*;

const LONG_AGO: &str = "2020-01-01T00:00:00Z";

fn ongoing(fixture: &Fixture) -> Ongoing {
    Bookkeeping::read(&fixture.status()).ongoing
}

fn problem(fixture: &Fixture) -> Option<String> {
    ongoing(fixture).problem.map(|problem| problem.reason)
}

/// Replaces the Workspace `other` with one that the operator manages, and applies `patch` to it.
fn put_other(fixture: &Fixture, reason: &str, patch: &Value) {
    let is_ready = if reason == "Destroyed" { "True" } else { "False" };
    let ready = json!({
        "type": "Ready", "status": is_ready, "reason": reason, "message": "", "observedGeneration": 1,
        "lastTransitionTime": LONG_AGO,
    });
    let other = json!({
        "metadata": {"name": "other", "namespace": "team", "uid": "other", "generation": 1, "finalizers": [FINALIZER]},
        "spec": {"source": {}},
        "status": {"conditions": [ready], "state": fixture.status().state},
    });
    fixture.api.put("workspaces/other", other);
    fixture.api.patch("workspaces/other", patch);
}

// Guards: guarantee every-lasting-problem-has-an-alert
#[tokio::test]
async fn a_dependent_has_a_problem_only_if_its_dependency_does_not_explain_the_wait() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"dependsOn": [{"name": "other"}], "variables": [{"name": "id", "value": 1}]}));
    fixture.reconcile().await;
    assert_eq!(problem(&fixture).as_deref(), Some("DependencyNotReady"));

    let unmanaged = json!({"metadata": {"finalizers": null}, "status": null});
    let released = json!({"metadata": {"finalizers": ["another"], "deletionTimestamp": LONG_AGO}});
    for (reason, patch, is_problem) in [
        ("ApplyFailed", json!({}), false),
        ("Destroyed", json!({}), true),
        ("AwaitingApproval", json!({}), false),
        ("Planning", unmanaged, true),
        ("Planning", json!({"status": null}), false),
        ("ApplyFailed", released, true),
        ("ApplyFailed", json!({"metadata": {"finalizers": null}}), true),
        ("Suspended", json!({}), false),
        ("Suspended", json!({"metadata": {"finalizers": null}}), false),
    ] {
        put_other(&fixture, reason, &patch);
        assert_contains(fixture.held().await, "False/DependencyNotReady");
        assert_eq!(problem(&fixture).is_some(), is_problem, "{reason} {patch}");
    }
}

#[tokio::test]
async fn a_destroy_has_a_problem_unless_its_dependents_are_destroyed_too() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    fixture.delete();

    // The last dependent has destroyed only its targets.
    for (mode, reason, expected) in [
        ("Manage", "AwaitingApproval", Some("DependentsExist")),
        ("Destroy", "AwaitingApproval", None),
        ("Destroy", "Suspended", Some("DependentsExist")),
        ("Destroy", "Destroyed", Some("DependentsExist")),
    ] {
        let spec = json!({"mode": mode, "suspend": reason == "Suspended", "dependsOn": [{"name": "app"}]});
        put_other(&fixture, reason, &json!({"spec": spec}));
        assert_contains(fixture.held().await, "False/DependentsExist");
        assert_eq!(problem(&fixture).as_deref(), expected);
    }
}

// Guards: guarantee an-alert-lasts-as-long-as-its-problem
#[tokio::test]
async fn a_new_plan_does_not_restart_the_wait_for_approval() {
    let fixture = Fixture::pending().await;
    let backdated = json!({"status": {"internal": {"ongoing": {"approvalSince": LONG_AGO}}}});
    fixture.api.patch(WORKSPACE, &backdated);

    fixture.rotate_secret();
    fixture.reconcile().await;
    assert!(fixture.lock().await);
    assert_eq!(fixture.ready(), "Unknown/Planning");
    fixture.finish_plan(OTHER, Standing::Pending).await;
    assert_eq!(json!(ongoing(&fixture)), json!({"approvalSince": LONG_AGO}));

    fixture.approve(OTHER).await;
    fixture.finish_apply(1).await;
    assert_eq!(fixture.status().internal, None);
}

#[tokio::test]
async fn a_missing_encryption_key_names_a_person() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"state": {"encryption": {"secretRef": {"name": "absent"}, "activeKey": "first"}}}));
    assert_contains(fixture.held().await, "False/Unreadable");
    assert_eq!(
        fixture.status().obstacles[0].removed_by,
        ashlar_api::Remover::Editor
    );
}
