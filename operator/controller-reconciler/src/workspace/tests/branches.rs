//! A commit is applied in dependency order, however the Workspaces name their source.

use super::{
    queued_applies::Branch,
    sources::{FETCH, PLAN, finish_fetch, finish_fetch_with},
    *,
};

const URL: &str = "https://git.test/all.git";
const DEPENDENCY: &str = "workspaces/net";

fn git(branch: Option<&str>) -> Value {
    json!({"git": {"url": URL, "ref": branch.map(|name| json!({"branch": name})), "interval": "24h"}})
}

/// `app` is fetching its source, and depends on `net`, which is ready at the revision `old`.
async fn fetching(own: Value, dependency: Value) -> Fixture {
    let fixture = Fixture::applied().await;

    let mut status = fixture.api.get(WORKSPACE).unwrap()["status"].take();
    status["conditions"][0]["observedGeneration"] = json!(1);
    status["source"] = json!({"revision": "old"});
    let metadata = json!({"name": "net", "namespace": "team", "uid": "net", "generation": 1});
    let object = json!({"metadata": metadata, "spec": {"source": dependency}, "status": status});
    fixture.api.put(DEPENDENCY, object);

    fixture.edit(json!({"source": {"inline": null}}));
    fixture.edit(json!({"source": own, "dependsOn": [{"name": "net"}]}));
    fixture.reconcile().await;
    fixture
}

/// Completes fetches until `app` does something else. `is_same` is whether both follow one branch.
async fn fetch(fixture: &Fixture, is_same: bool) {
    for _ in 0..3 {
        if fixture.run_kind() == FETCH {
            finish_fetch_with(fixture, "new", is_same).await;
        }
    }
    assert_ne!(fixture.run_kind(), FETCH);
}

fn is_asked_to_fetch(fixture: &Fixture) -> bool {
    let dependency = fixture.api.get(DEPENDENCY).unwrap();
    dependency["metadata"]["annotations"][ashlar_api::CHECK_SOURCE].is_string()
}

// Guards: guarantee a-commit-is-applied-in-dependency-order
#[tokio::test]
async fn a_dependent_waits_for_another_spelling_of_its_source() {
    let oci = |reference| json!({"oci": {"url": "oci://registry.test/all", "ref": reference}});
    for (own, dependency) in [
        (git(Some("main")), git(None)),
        (git(None), git(Some("main"))),
        (git(None), json!({"git": {"url": URL, "ref": {}}})),
        (git(None), json!({"git": {"url": "ssh://git@Git.test/all"}})),
        (oci(json!({"tag": "latest"})), oci(Value::Null)),
    ] {
        let fixture = fetching(own.clone(), dependency.clone()).await;
        fetch(&fixture, true).await;
        assert_eq!(fixture.run_kind(), None, "{own} {dependency}");
        assert_eq!(fixture.ready(), "False/DependencyNotReady");
        assert!(is_asked_to_fetch(&fixture));

        let fetched = json!({"status": {"source": {"revision": "new"}}});
        fixture.api.patch(DEPENDENCY, &fetched);
        fixture.reconcile().await;
        assert_eq!(fixture.run_kind(), PLAN, "{own} {dependency}");
    }
}

// Guards: guarantee a-commit-is-applied-in-dependency-order
#[tokio::test]
async fn a_queued_apply_continues_if_its_dependency_is_ready_at_an_unrelated_commit() {
    for (revision, is_ready, expected) in [
        ("unrelated", true, true),
        ("unrelated", false, false),
        ("edited", true, false),
    ] {
        let mut fixture = fetching(git(None), git(None)).await;
        fixture.context.options.revision_reader = Some(Arc::new(Branch(Some(revision))));
        let move_dependency = |revision: &str| json!({"status": {"source": {"revision": revision}}});
        fixture.api.patch(DEPENDENCY, &move_dependency("removal"));
        fixture.edit(json!({"approval": {"policy": "Auto"}}));
        while fixture.run_kind() == FETCH {
            finish_fetch(&fixture, Some("removal")).await;
        }
        fixture.finish_plan(OTHER, Standing::Pending).await;
        assert!(fixture.starts_apply().await);

        fixture.api.patch(DEPENDENCY, &move_dependency(revision));
        if !is_ready {
            fixture
                .api
                .patch(DEPENDENCY, &json!({"status": {"conditions": []}}));
        }
        assert_eq!(fixture.lock().await, expected, "{revision} {is_ready}");
    }
}

#[tokio::test]
async fn a_dependent_does_not_wait_for_another_branch() {
    for (own, dependency) in [
        (git(Some("next")), git(None)),
        (git(None), git(Some("next"))),
        (git(Some("main")), git(Some("next"))),
        (git(None), json!({"git": {"url": URL, "ref": {"tag": "main"}}})),
    ] {
        let fixture = fetching(own.clone(), dependency.clone()).await;
        finish_fetch_with(&fixture, "new", false).await;

        assert_eq!(fixture.run_kind(), PLAN, "{own} {dependency}");
        assert!(!is_asked_to_fetch(&fixture));
    }
}

#[tokio::test]
async fn a_wait_ends_when_the_branches_turn_out_to_differ() {
    let fixture = fetching(git(Some("next")), git(None)).await;
    finish_fetch_with(&fixture, "new", true).await;
    fetch(&fixture, false).await;

    assert_eq!(fixture.run_kind(), PLAN);
}

#[tokio::test]
async fn after_a_restart_nothing_is_planned_until_the_branches_are_compared() {
    for is_same in [true, false] {
        let earlier = fetching(git(Some("main")), git(None)).await;
        fetch(&earlier, true).await;

        let fixture = Fixture::start_operator(earlier.api);
        fixture.reconcile().await;
        assert_eq!(fixture.run_kind(), FETCH);
        finish_fetch(&fixture, None).await;
        assert_contains(fixture.held().await, "False/DependencyNotReady");

        let due = json!({"status": {"source": {"failure": {"retryAt": "2020-01-01T00:00:00Z"}}}});
        fixture.api.patch(WORKSPACE, &due);
        fixture.reconcile().await;
        fetch(&fixture, is_same).await;
        assert_eq!(fixture.run_kind() == PLAN, !is_same);
    }
}

// Guards: guarantee a-commit-is-applied-in-dependency-order
#[tokio::test]
async fn after_a_restart_a_queued_job_waits_until_the_branches_are_compared() {
    for has_restarted in [false, true] {
        let mut fixture = fetching(git(Some("main")), git(None)).await;
        fixture
            .api
            .patch(DEPENDENCY, &json!({"status": {"source": {"revision": "new"}}}));
        fixture.edit(json!({"approval": {"policy": "Auto"}}));
        fetch(&fixture, true).await;
        fixture.finish_plan(OTHER, Standing::Pending).await;
        assert!(fixture.starts_apply().await);

        if has_restarted {
            let job = fixture.run();
            fixture = Fixture::start_operator(fixture.api);
            fixture.executor.adopt(job);
        }
        assert_eq!(fixture.lock().await, !has_restarted);
    }
}
