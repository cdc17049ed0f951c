//! Run objects.

use super::*;

/// The type and outcome of each Run, oldest first.
fn runs(fixture: &Fixture) -> Vec<String> {
    let mut runs: Vec<ashlar_api::Run> = serde_json::from_value(fixture.api.list("runs").into()).unwrap();
    runs.sort_by_key(|run| run.spec.requested_at.0);
    runs.into_iter()
        .map(|run| format!("{:?}/{:?}", run.spec.ty, run.status.unwrap().outcome))
        .collect()
}

async fn request_plan(fixture: &Fixture) {
    let annotations = json!({ashlar_api::REQUESTED_AT: fixture.api.writes().to_string()});
    fixture
        .api
        .patch(WORKSPACE, &json!({"metadata": {"annotations": annotations}}));
    fixture.reconcile().await;
}

#[tokio::test]
async fn only_new_changes_and_applies_are_recorded() {
    let fixture = Fixture::pending().await;
    request_plan(&fixture).await;
    fixture.finish_plan(DIGEST, Standing::Pending).await;
    fixture.approve(DIGEST).await;
    assert_eq!(runs(&fixture), ["Plan/Succeeded"]);
    fixture.finish_apply(1).await;
    request_plan(&fixture).await;
    fixture.finish_plan("sha256:bb", Standing::Empty).await;
    assert_eq!(runs(&fixture), ["Plan/Succeeded", "Apply/Succeeded"]);
}

#[tokio::test]
async fn failing_plans_do_not_displace_applies() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"history": {"runs": 2}}));
    for _ in 0..3 {
        request_plan(&fixture).await;
        fixture
            .finish(Err(RunError::failed(Reason::PlanFailed, "error")))
            .await;
    }
    assert_eq!(runs(&fixture), ["Apply/Succeeded", "Plan/Failed", "Plan/Failed"]);
}

#[tokio::test]
async fn an_apply_that_dies_with_its_replica_is_interrupted() {
    let fixture = Fixture::approved().await;
    assert!(fixture.lock().await);
    assert_eq!(runs(&fixture)[1], "Apply/Running");
    fixture.edit(json!({"suspend": true}));
    let successor = Fixture::start_operator(fixture.api);
    successor.reconcile().await;
    assert_eq!(runs(&successor)[1], "Apply/Interrupted");
}

#[tokio::test]
async fn an_apply_prunes_owned_approvals_of_forgotten_plans() {
    let fixture = Fixture::pending().await;
    fixture.review("old", json!({"spec": {"digest": "sha256:00"}}));
    fixture.review(
        "managed",
        json!({"spec": {"digest": "sha256:00"}, "metadata": {"labels": null}}),
    );
    fixture.review("bob", json!({}));
    assert!(fixture.starts_apply().await && fixture.lock().await);
    let approvals = fixture.api.list("planapprovals");
    assert_eq!(approvals.len(), 2);
    assert!(
        approvals
            .iter()
            .all(|approval| approval["spec"]["approver"] != "old")
    );
}

#[tokio::test]
async fn only_the_runs_of_a_deletion_have_no_owner() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"deletionPolicy": "Destroy"}));
    fixture.delete();
    fixture.reconcile().await;
    fixture.finish_plan(OTHER, Standing::Pending).await;
    let runs = fixture.api.list("runs");
    assert_eq!(runs.len(), 3);
    for run in runs {
        let is_ownerless = run["metadata"]["ownerReferences"].is_null();
        assert_eq!(is_ownerless, run["spec"]["digest"] == OTHER, "{run}");
    }
}
