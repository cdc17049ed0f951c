//! A Workspace that looks like the successor, but has another state.

use axum::http::StatusCode;

use super::*;

const NAMESAKE: &str = "namespaces/prod/workspaces/app";
const MOVED: &str = "\"prod/app\" may replace this one";

/// The Application has pruned `team/app`, and has this entry in the namespace `prod`.
async fn moved(mut entry: Value) -> Fixture {
    let fixture = tracked(tracked_by("infra", "app")).await;
    entry["namespace"] = json!("prod");
    put_application(&fixture, "infra", &[extraneous("app"), entry], &json!({}));
    fixture
}

#[tokio::test]
async fn a_namesake_in_another_namespace_counts_if_it_is_desired_and_missing_or_new() {
    for (entry, age, expected) in [
        (desired("app"), None, MOVED),
        (desired("app"), Some(600), MOVED),
        (desired("app"), Some(3600), DESTROYS),
        (extraneous("app"), Some(600), DESTROYS),
    ] {
        let fixture = moved(entry).await;
        if let Some(age) = age {
            let metadata = json!({"name": "app", "creationTimestamp": seconds_ago(age)});
            fixture.api.put(NAMESAKE, json!({"metadata": metadata}));
        }
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn a_failed_request_for_a_namesake_delays_the_destroy_but_a_denied_one_does_not() {
    for (code, expected) in [
        (StatusCode::FORBIDDEN, DESTROYS),
        (StatusCode::INTERNAL_SERVER_ERROR, "False/Unreadable"),
    ] {
        let fixture = moved(desired("app")).await;
        fixture.api.fail(NAMESAKE, code);
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn an_approval_overrides_a_namesake() {
    let fixture = moved(desired("app")).await;
    assert_contains(prune(&fixture).await, "`kubectl ashlar state adopt`");
    fixture.approve(DESTROY).await;
    assert_eq!(fixture.run_kind(), Some(RunKind::Apply(PlanKind::Destroy)));
    assert!(fixture.lock().await);
}

#[tokio::test]
async fn a_workspace_whose_suffix_is_the_deleted_name_counts_until_it_is_deleted() {
    let fixture = tracked(tracked_by("infra", "app")).await;
    put_application(&fixture, "infra", &[extraneous("app")], &json!({}));
    // The Workspace has been renamed before, so its state has another suffix.
    let state = fixture.api.get(STATE).unwrap();
    fixture.api.put("secrets/tfstate-default-first", state);
    fixture.api.remove(STATE);
    fixture.edit(json!({"state": {"secretSuffix": "first"}}));
    put_workspace(&fixture, "store", "app");
    let ready = prune(&fixture).await;
    assert_contains(ready.clone(), "\"team/store\" may replace this one");
    assert_contains(ready, "again with spec.state.secretSuffix \"first\"");
    let deleted = json!({"metadata": {"deletionTimestamp": TERMINATING}});
    fixture.api.patch("workspaces/store", &deleted);
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn another_terraform_workspace_with_the_same_suffix_counts_only_if_it_is_new() {
    for (age, expected) in [(3600, DESTROYS), (60, "may replace this one")] {
        let fixture = tracked(tracked_by("infra", "app")).await;
        put_workspace(&fixture, "staging", "app");
        let metadata = json!({"creationTimestamp": seconds_ago(age)});
        let patch = json!({"metadata": metadata, "spec": {"terraformWorkspace": "staging"}});
        fixture.api.patch("workspaces/staging", &patch);
        assert_contains(prune(&fixture).await, expected);
    }
}
