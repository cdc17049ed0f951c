//! A Workspace that looks like the successor, but has another state.

use super::*;

const NAMESAKE: &str = "namespaces/prod/workspaces/app";
const CREATED: &str = "2020-01-01T00:00:00Z";
const MOVED: &str = "\"prod/app\" may replace this one";

/// The Application has pruned `team/app`, and has this entry in the namespace `prod`.
async fn moved(mut entry: Value) -> Fixture {
    let fixture = tracked(tracked_by("infra", "app")).await;
    patch_metadata(&fixture, json!({"creationTimestamp": CREATED}));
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
    for (code, expected) in [(403, DESTROYS), (500, "False/Unreadable")] {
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

/// The Application has pruned `app`, whose name is the suffix of `store`.
async fn renamed_again() -> Fixture {
    let fixture = tracked(tracked_by("infra", "app")).await;
    put_application(&fixture, "infra", &[extraneous("app")], &json!({}));
    patch_metadata(&fixture, json!({"creationTimestamp": CREATED}));
    // The Workspace has been renamed before, so its state has another suffix.
    fixture.move_object(STATE, "secrets/tfstate-default-first");
    fixture.edit(json!({"state": {"secretSuffix": "first"}}));
    put_workspace(&fixture, "store", "app");
    fixture
}

#[tokio::test]
async fn a_workspace_whose_suffix_is_the_deleted_name_counts_until_it_is_deleted() {
    let fixture = renamed_again().await;
    let ready = prune(&fixture).await;
    assert_contains(ready.clone(), "\"team/store\" may replace this one");
    assert_contains(ready, "again with spec.state.secretSuffix \"first\"");
    let deleted = json!({"metadata": {"deletionTimestamp": TERMINATING}});
    fixture.api.patch("workspaces/store", &deleted);
    assert_eq!(outcome(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn another_terraform_workspace_with_the_same_suffix_counts_only_if_it_is_new() {
    for (age, expected) in [(3600, DESTROYS), (60, "and spec.terraformWorkspace \"default\"")] {
        let fixture = tracked(tracked_by("infra", "app")).await;
        put_workspace(&fixture, "staging", "app");
        let metadata = json!({"creationTimestamp": seconds_ago(age)});
        let patch = json!({"metadata": metadata, "spec": {"terraformWorkspace": "staging"}});
        fixture.api.patch("workspaces/staging", &patch);
        assert_contains(prune(&fixture).await, expected);
    }
}

#[tokio::test]
async fn the_evidence_lasts_while_a_successor_is_recreated_with_another_suffix() {
    for application in ["infra", "other"] {
        let fixture = renamed_again().await;
        put_application(
            &fixture,
            application,
            &[extraneous("app"), desired("store")],
            &json!({}),
        );
        assert_contains(prune(&fixture).await, "may replace this one");
        let deleted = json!({"metadata": {"deletionTimestamp": TERMINATING}});
        fixture.api.patch("workspaces/store", &deleted);
        assert_contains(outcome(&fixture).await, "nothing shows that this has changed");
        put_workspace(&fixture, "store", "unrelated");
        assert_eq!(outcome(&fixture).await, DESTROYS);
    }
}

#[tokio::test]
async fn an_earlier_holder_of_the_name_is_no_successor() {
    let fixture = renamed_again().await;
    let older = json!({"metadata": {"creationTimestamp": "2019-01-01T00:00:00Z"}});
    fixture.api.patch("workspaces/store", &older);
    assert_eq!(prune(&fixture).await, DESTROYS);
}

#[tokio::test]
async fn a_namesake_from_a_long_sync_still_counts_after_the_next_sync() {
    let fixture = moved(desired("app")).await;
    let metadata = json!({"name": "app", "creationTimestamp": seconds_ago(3600)});
    fixture.api.put(NAMESAKE, json!({"metadata": metadata}));
    let started = |age| json!({"status": {"operationState": {"startedAt": seconds_ago(age)}}});
    fixture.api.patch(APPLICATION, &started(3601));
    assert_contains(prune(&fixture).await, MOVED);
    fixture.api.patch(APPLICATION, &started(0));
    assert_contains(outcome(&fixture).await, MOVED);

    fixture.reword_status();
    assert_contains(outcome(&fixture).await, MOVED);
    fixture.drop_bookkeeping();
    assert_contains(outcome(&fixture).await, MOVED);
    fixture.reword_status();
    fixture.drop_bookkeeping();
    assert_contains(outcome(&fixture).await, MOVED);
}

#[tokio::test]
async fn an_old_namesake_does_not_prolong_other_evidence() {
    let fixture = moved(desired("app")).await;
    let metadata = json!({"name": "app", "creationTimestamp": "2020-01-01T00:00:01Z"});
    fixture.api.put(NAMESAKE, json!({"metadata": metadata}));
    let compared =
        |status| json!({"status": {"sync": {"status": status}, "operationState": {"startedAt": CREATED}}});
    fixture.api.patch(APPLICATION, &compared("Unknown"));
    assert_contains(prune(&fixture).await, "cannot compare");
    fixture.api.patch(APPLICATION, &compared("OutOfSync"));
    assert_eq!(outcome(&fixture).await, DESTROYS);
}
