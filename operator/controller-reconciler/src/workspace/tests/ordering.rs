//! Workspaces are destroyed in the order of what they have applied.

use super::*;

/// Stores another Workspace with the `Ready` condition and the state of `app`. `applied` is its `status.dependencies`.
fn put_neighbor(fixture: &Fixture, name: &str, depends_on: &[&str], applied: &[&str]) {
    let mut status = fixture.api.get(WORKSPACE).unwrap()["status"].take();
    let mut ready = status["conditions"][0].take();
    ready["observedGeneration"] = json!(1);
    let metadata = json!({"name": name, "namespace": "team", "uid": name, "generation": 1});
    let depends_on = Vec::from_iter(depends_on.iter().map(|name| json!({"name": name})));
    let spec = json!({"source": {}, "dependsOn": depends_on});
    let status = json!({"conditions": [ready], "state": status["state"], "dependencies": applied});
    fixture.api.put(
        &format!("workspaces/{name}"),
        json!({"metadata": metadata, "spec": spec, "status": status}),
    );
}

#[tokio::test]
async fn a_dependency_remains_until_a_plan_without_it_is_applied() {
    let fixture = Fixture::applied().await;
    let plan_with = async |name: &str, digest: &str| {
        let variables = json!([{"name": "id", "value": name}]);
        fixture.edit(json!({"dependsOn": [{"name": name}], "variables": variables}));
        fixture.reconcile().await;
        fixture.finish_plan(digest, Standing::Pending).await;
    };
    for name in ["net", "new"] {
        put_neighbor(&fixture, name, &[], &[]);
    }
    plan_with("net", OTHER).await;
    fixture.approve(OTHER).await;
    fixture.finish_apply(1).await;
    assert_eq!(fixture.status().dependencies, ["team/net"]);

    // The deletion of the former dependency does not block the plan that leaves it.
    let deleted = json!({"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}});
    fixture.api.patch("workspaces/net", &deleted);
    plan_with("new", "sha256:cc").await;
    assert_contains(fixture.held().await, "False/AwaitingApproval");
    assert_eq!(fixture.status().dependencies, ["team/net", "team/new"]);
    fixture.approve("sha256:cc").await;
    fixture.finish_apply(1).await;
    assert_eq!(fixture.status().dependencies, ["team/new"]);
}

#[tokio::test]
async fn a_destroy_waits_until_its_dependent_has_applied_without_it() {
    let fixture = Fixture::applied().await;
    put_neighbor(&fixture, "web", &["new"], &["team/app", "team/new"]);
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    fixture.delete();
    let waiting = fixture.held().await;
    assert!(
        waiting.contains("/DependentsExist") && waiting.contains("team/web"),
        "{waiting}"
    );

    let applied = json!({"status": {"dependencies": ["team/new"]}});
    fixture.api.patch("workspaces/web", &applied);
    fixture.reconcile().await;
    assert!(matches!(
        fixture.run_kind(),
        Some(RunKind::Plan(PlanKind::Destroy, _))
    ));
}

#[tokio::test]
async fn an_optional_reference_to_a_missing_output_is_a_warning() {
    let fixture = Fixture::applied().await;
    put_neighbor(&fixture, "net", &[], &[]);
    let basis = fixture.status().plan.unwrap().basis;
    fixture.put_state("secrets/tfstate-default-net", &basis, 1);
    let reference = json!({"name": "net", "output": "subnte", "optional": true});
    fixture.edit(json!({"variables": [{"name": "id", "valueFrom": {"outputRef": reference}}]}));
    fixture.reconcile().await;
    assert_contains(
        fixture.status().warnings.concat(),
        "\"subnte\" of Workspace team/net",
    );
}

async fn starts_destroy(fixture: &Fixture) -> bool {
    fixture.reconcile().await;
    matches!(fixture.run_kind(), Some(RunKind::Plan(PlanKind::Destroy, _)))
}

#[tokio::test]
async fn a_cycle_excuses_a_dependent_that_stays_only_without_safeguards() {
    let fixture = Fixture::applied().await;
    put_neighbor(&fixture, "web", &["app"], &["team/app"]);
    fixture.edit(json!({"dependsOn": [{"name": "web"}], "mode": "Destroy"}));
    assert_contains(fixture.held().await, "/DependentsExist");
    fixture.edit(json!({"approval": {"safeguards": "Disabled"}}));
    assert!(starts_destroy(&fixture).await);
}

#[tokio::test]
async fn a_dependent_counts_if_it_is_undecodable_has_its_state_elsewhere_or_reads_the_outputs() {
    let backend = json!({"location": "s3://a/b", "lineage": "l", "serial": 1, "resourceCount": 1});
    for patch in [
        json!({"spec": {"mode": "Future"}}),
        json!({"status": {"state": null, "backend": backend}}),
        json!({"spec": {"dependsOn": [], "variablesFrom": [{"kind": "Secret", "name": "out"}]}}),
    ] {
        let fixture = Fixture::applied().await;
        put_neighbor(&fixture, "web", &["app"], &[]);
        fixture.api.patch("workspaces/web", &patch);
        fixture.edit(json!({"deletionPolicy": "Destroy", "outputs": {"secretRef": {"name": "out"}}}));
        fixture.delete();
        assert_contains(fixture.held().await, "/DependentsExist");
        fixture.api.remove("workspaces/web");
        assert!(starts_destroy(&fixture).await, "{patch}");
    }
}
