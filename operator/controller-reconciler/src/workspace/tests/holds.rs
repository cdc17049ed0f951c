//! Holds, as the gate and the status see them.

use super::*;

fn reject(fixture: &Fixture, digest: &str) {
    fixture.review("bob", json!({"spec": {"decision": "Reject", "digest": digest}}));
}

/// The first plan is pending under `Manual`. The policy then becomes `Auto`, and a new plan starts.
async fn replanning(changes: &str) -> Fixture {
    let fixture = Fixture::new().await;
    fixture.finish_plan_with(DIGEST, Standing::Pending, changes).await;
    fixture.rotate_secret();
    fixture.edit(json!({"approval": {"policy": "Auto"}}));
    fixture.reconcile().await;
    fixture
}

#[tokio::test]
async fn a_rejection_during_the_next_plan_holds_the_same_actions() {
    for (rejected, planned, is_held) in [
        ("delete a.b, output o", "delete a.b, create a.c", true),
        ("delete a.b", "delete a.b, create a.b", true),
        ("output o", "output o, create a.c", true),
        ("delete a.b", "update a.b", false),
        ("delete a.b, output o", "delete a.c, output o", false),
    ] {
        let fixture = replanning(rejected).await;
        reject(&fixture, DIGEST);
        fixture.finish_plan_with(OTHER, Standing::Pending, planned).await;
        assert_eq!(fixture.starts_apply().await, !is_held, "{rejected}; {planned}");
        assert_eq!(fixture.status().holds.len(), usize::from(is_held));
    }
}

#[tokio::test]
async fn a_hold_outlives_its_rejection_and_the_status_until_it_is_applied() {
    let fixture = replanning("delete a.b").await;
    reject(&fixture, DIGEST);
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete a.b")
        .await;
    for approval in fixture.api.list("planapprovals") {
        fixture.api.remove(&format!(
            "planapprovals/{}",
            approval["metadata"]["name"].as_str().unwrap()
        ));
    }
    fixture.api.patch(WORKSPACE, &json!({"status": null}));
    let fixture = Fixture::start_operator(fixture.api);
    fixture.reconcile().await;
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete a.b")
        .await;
    assert_contains(fixture.held().await, "rejected by bob: delete a.b");
    fixture.approve(OTHER).await;
    fixture.finish_apply(0).await;
    assert_eq!(fixture.status().holds, []);
}

#[tokio::test]
async fn a_held_plan_needs_the_required_approvals() {
    let fixture = replanning("delete a.b").await;
    reject(&fixture, DIGEST);
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete a.b")
        .await;
    fixture.edit(json!({"approval": {"policy": "AutoWhen", "autoWhen": ["true"], "require": {"count": 2}}}));
    fixture.reconcile().await;
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete a.b")
        .await;
    fixture.review("carol", json!({"spec": {"digest": OTHER}}));
    assert_contains(fixture.held().await, "1 of 2 approvals");
}

#[tokio::test]
async fn many_rejections_fit_in_the_status_and_all_stay_held() {
    let fixture = Fixture::new().await;
    let mut changes = Vec::new();
    for round in 0..20 {
        changes.extend(
            (0..40).map(|index| format!("delete type_{round}.a_rather_long_resource_name_{index:030}")),
        );
        let digest = format!("sha256:{round}");
        fixture
            .finish_plan_with(&digest, Standing::Pending, &changes.join(", "))
            .await;
        reject(&fixture, &digest);
        fixture.reconcile().await;
        fixture.edit(json!({"variables": [{"name": "round", "value": round}]}));
        fixture.reconcile().await;
    }
    let holds = fixture.status().holds;
    assert!(holds.len() <= 16 && json!(holds).to_string().len() < 40_000);
    let mut held = ashlar_api::ChangeSet::new();
    holds
        .iter()
        .for_each(|hold| ashlar_controller_model::changes::change_set::extend(&mut held, &hold.changes));
    let rejected = parse(&changes.join(", "));
    assert_eq!(
        ashlar_controller_model::changes::change_set::filter(
            &rejected,
            ashlar_controller_model::changes::change_set::includes(&held)
        ),
        rejected
    );
}

#[tokio::test]
async fn a_pending_plan_of_an_earlier_release_is_held_after_its_rejection() {
    let fixture = Fixture::pending().await;
    let listed = json!([{"address": "a.b", "action": "replace"}]);
    fixture.api.patch(
        WORKSPACE,
        &json!({"status": {"unappliedPlans": [], "plan": {"changes": listed}}}),
    );
    reject(&fixture, DIGEST);
    fixture.reconcile().await;
    assert_eq!(fixture.status().holds[0].changes, parse("create a.b, delete a.b"));
}

#[tokio::test]
async fn a_rejection_overrides_an_earlier_approval_of_another_plan() {
    let fixture = Fixture::new().await;
    fixture
        .finish_plan_with(DIGEST, Standing::Pending, "delete a.b")
        .await;
    let closed = json!([{"name": "never", "kind": "Deny", "schedule": "* * * * *", "duration": "1h"}]);
    fixture.edit(json!({"applyWindows": closed, "source": {"inline": {"files": {"c.tf": ""}}}}));
    fixture.reconcile().await;
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete a.b, create a.c")
        .await;
    let earlier = json!({"creationTimestamp": "2021-01-01T00:00:00Z"});
    fixture.review("bob", json!({"metadata": earlier, "spec": {"digest": OTHER}}));
    assert_contains(fixture.held().await, "False/AwaitingWindow");

    fixture.review("carol", json!({"spec": {"decision": "Reject"}}));
    fixture.reconcile().await;
    assert_eq!(fixture.status().holds[0].changes, parse("delete a.b"));
    fixture.edit(json!({"applyWindows": []}));
    assert_contains(fixture.held().await, "False/AwaitingApproval");
    assert_contains(
        fixture.held().await,
        "a change was rejected or held after it was given",
    );

    fixture.review("bob", json!({"spec": {"digest": OTHER}}));
    assert!(fixture.starts_apply().await);
    assert!(matches!(&fixture.run().request.action, RunAction::Apply(params) if params.digest == OTHER));
    fixture.finish_apply(2).await;
    assert_eq!(fixture.ready(), "True/Applied");
}

/// Completes a pending plan with these contents.
async fn finish_plan_from(fixture: &Fixture, digest: &str, contents: PlanContents) {
    assert!(
        fixture.lock().await,
        "{:?}: {}",
        fixture.run_kind(),
        fixture.ready()
    );
    let plan = PlanStatus {
        basis: fixture.basis(),
        ..plan(digest, Standing::Pending)
    };
    let outcome = Outcome::Planned {
        plan: Box::new(plan),
        outputs: None,
        providers: Vec::new(),
        remainder_of: None,
        contents: Some(PlanContents {
            is_exhaustive: true,
            is_managing: true,
            ..contents
        }),
    };
    fixture.finish(Ok(outcome)).await;
}

#[tokio::test]
async fn a_deletion_after_a_lost_file_is_held_unless_safeguards_are_disabled() {
    let fixture = replanning("create a.b").await;
    let contents = PlanContents {
        changes: parse("create local_file.f, create a.b, delete a.b"),
        lost_files: parse("delete a.b"),
        ..PlanContents::default()
    };
    finish_plan_from(&fixture, OTHER, contents).await;
    assert_contains(fixture.held().await, "not kept, so the plan would delete a.b.");
    fixture.edit(json!({"approval": {"safeguards": "Disabled"}}));
    assert!(fixture.starts_apply().await);
}

// Guards: guarantee a-retained-object-is-not-destroyed-silently
#[tokio::test]
async fn the_deletion_of_a_retained_object_is_held_unless_safeguards_are_disabled() {
    let fixture = replanning("create a.b").await;
    let contents = PlanContents {
        changes: parse("delete a.b, delete a.c"),
        retained_deletions: parse("delete a.b"),
        ..PlanContents::default()
    };
    finish_plan_from(&fixture, OTHER, contents).await;
    assert_contains(
        fixture.held().await,
        "would delete a.b, although the state records",
    );
    fixture.edit(json!({"approval": {"safeguards": "Disabled"}}));
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn the_hold_of_another_writer_ends_only_on_evidence() {
    for (later, is_held) in [(None, true), (Some(true), true), (Some(false), false)] {
        let fixture = Fixture::applied().await;
        let approval = json!({"policy": "Auto", "safeguards": "Disabled"});
        fixture.edit(json!({"approval": approval, "state": {"backend": {"config": {"key": "app"}}}}));
        for (digest, is_backend_changed) in [(OTHER, Some(true)), ("sha256:cc", later)] {
            fixture.edit(json!({"variables": [{"name": "round", "value": digest}]}));
            fixture.reconcile().await;
            let contents = PlanContents {
                changes: parse(&format!("update a.{}", &digest[7..])),
                is_backend_changed,
                ..PlanContents::default()
            };
            finish_plan_from(&fixture, digest, contents).await;
        }
        assert_eq!(fixture.starts_apply().await, !is_held, "{later:?}");
        fixture.edit(json!({"state": null}));
        fixture.reconcile().await;
        assert_eq!(fixture.status().holds, []);
    }
}

#[tokio::test]
async fn an_edit_is_held_although_the_queued_apply_was_stopped() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"approval": {"policy": "Auto"}, "variables": [{"name": "size", "value": 2}]}));
    fixture.reconcile().await;
    fixture.finish_plan(OTHER, Standing::Pending).await;
    assert!(fixture.starts_apply().await);
    let edited = Basis {
        serial: fixture.basis().serial + 1,
        ..fixture.basis()
    };
    fixture.put_state(STATE, &edited, 2);
    fixture
        .finish(Err(RunError::Cancelled("Stopped.".to_owned())))
        .await;
    assert_eq!(fixture.status().holds[0].reason, "StateEdited");
}
