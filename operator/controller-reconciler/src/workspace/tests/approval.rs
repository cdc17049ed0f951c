//! The approval gate and the second check under the state lock.

use ashlar_api::ApprovalState;

use super::*;

#[tokio::test]
async fn a_plan_is_applied_only_after_its_own_digest_is_approved() {
    let fixture = Fixture::pending().await;
    assert_eq!(
        (&*fixture.ready(), fixture.run_kind()),
        ("False/AwaitingApproval", None)
    );
    fixture.approve("sha256:bb").await;
    assert_eq!(fixture.run_kind(), None);
    fixture.approve(DIGEST).await;
    assert!(matches!(&fixture.run().request.action, RunAction::Apply(params) if params.digest == DIGEST));
    fixture.finish_apply(1).await;
    assert_eq!((&*fixture.ready(), fixture.run_kind()), ("True/Applied", None));
    assert_eq!(fixture.status().spent_plans, [DIGEST]);
    assert_eq!(
        fixture.event_reasons(),
        ["Planned", "AwaitingApproval", "ApprovalRefused", "Applied"]
    );
}

// Guards: guarantee every-apply-passes-the-gate
#[tokio::test]
async fn an_apply_is_cancelled_if_anything_changed_while_it_was_queued() {
    type Change = fn(&Fixture);
    let changes: [(&str, Change); 11] = [
        ("revoked", |f| f.edit(json!({"approval": {"approvedPlan": null}}))),
        ("suspended", |f| f.edit(json!({"suspend": true}))),
        ("plan only", |f| f.edit(json!({"mode": "PlanOnly"}))),
        ("edited", |f| {
            f.edit(json!({"source": {"inline": {"files": {"b.tf": ""}}}}))
        }),
        ("new plan requested", |f| f.annotate(ashlar_api::REQUESTED_AT)),
        ("deleted", Fixture::delete),
        ("Secret rotated", Fixture::rotate_secret),
        ("Secret deleted", |f| f.api.remove(SECRET)),
        ("Secret unreadable", |f| f.api.deny(SECRET)),
        ("state unreadable", |f| f.api.deny(STATE)),
        ("applied by another replica", |f| {
            let basis = Basis {
                lineage: "l".to_owned(),
                begun_plan: Some(DIGEST.to_owned()),
                ..Basis::default()
            };
            f.put_state(STATE, &basis, 1);
        }),
    ];
    for (name, change) in changes {
        let fixture = Fixture::approved().await;
        change(&fixture);
        assert!(!fixture.lock().await && fixture.run().cancelled, "{name}");
        fixture.finish(Err(RunError::Abandoned)).await;
        assert!(!matches!(fixture.run_kind(), Some(RunKind::Apply(_))), "{name}");
        assert_eq!(fixture.status().failures, 0, "{name}");
    }
}

#[tokio::test]
async fn an_unrelated_edit_does_not_cancel_a_queued_apply() {
    let fixture = Fixture::approved().await;
    fixture.edit(json!({"interval": "1h"}));
    assert!(fixture.lock().await);
    assert_eq!(fixture.ready(), "Unknown/Applying");
    assert_eq!(fixture.status().lock.unwrap().id, "lock");
}

#[tokio::test]
async fn an_apply_is_not_confirmed_if_the_workspace_is_unreadable_or_was_recreated() {
    let fixture = Fixture::approved().await;
    let info = fixture.run().request.info.clone();
    fixture.executor.acquire_lock();
    let cached: ashlar_api::Workspace = serde_json::from_value(fixture.api.get(WORKSPACE).unwrap()).unwrap();
    fixture.api.deny(WORKSPACE);
    crate::workspace::act::confirm::answer(&fixture.context, cached.clone(), &info, false)
        .await
        .unwrap();
    fixture.api.allow_all();
    fixture
        .api
        .patch(WORKSPACE, &json!({"metadata": {"uid": "other"}}));
    crate::workspace::act::confirm::answer(&fixture.context, cached, &info, false)
        .await
        .unwrap();
    assert!(fixture.run().cancelled && !fixture.run().confirmed);
}

#[tokio::test]
async fn a_queued_plan_is_cancelled_if_another_replica_has_planned() {
    let fixture = Fixture::new().await;
    fixture.api.patch(
        WORKSPACE,
        &json!({"status": {"plan": plan(DIGEST, Standing::Pending)}}),
    );
    assert!(!fixture.lock().await);
}

#[tokio::test]
async fn a_consumed_approval_does_not_apply_the_next_plan() {
    let fixture = Fixture::applied().await;
    fixture.rotate_secret();
    fixture.reconcile().await;
    assert_eq!(
        fixture.run_kind(),
        Some(RunKind::Plan(PlanKind::Apply, Cause::InputsChanged))
    );
    assert_eq!(fixture.run().request.history.consumed_approvals, [DIGEST]);
    fixture.finish_plan("sha256:bb", Standing::Pending).await;
    assert_eq!(
        (fixture.status().approval.unwrap().refused, fixture.run_kind()),
        (None, None)
    );
    fixture.edit(json!({"approval": {"policy": "Auto"}}));
    fixture.reconcile().await;
    assert!(matches!(&fixture.run().request.action, RunAction::Apply(params) if !params.reviewed));
}

#[tokio::test]
async fn the_approval_state_shows_how_the_latest_plan_passed_the_gate() {
    let state = |fixture: &Fixture| fixture.status().approval.unwrap().state;
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"approval": {"policy": "Auto", "approvedPlan": null}}));
    fixture.reconcile().await;
    assert_eq!(state(&fixture), ApprovalState::Approved);
    fixture.rotate_secret();
    fixture.reconcile().await;
    fixture.finish_plan("sha256:bb", Standing::Pending).await;
    fixture.finish_apply(1).await;
    assert_eq!(state(&fixture), ApprovalState::NotRequired);

    let failed = Fixture::approved().await;
    failed
        .finish(Err(RunError::failed(Reason::ApplyFailed, "Denied.")))
        .await;
    assert_eq!(state(&failed), ApprovalState::Approved);
}

#[tokio::test]
async fn an_approval_cancels_a_check_of_the_replica() {
    let fixture = Fixture::applied().await;
    let replica = json!({"type": "s3", "config": {"bucket": "b", "key": "k"}});
    fixture.edit(json!({"state": {"replica": replica}, "env": [{"name": "A", "value": "new"}]}));
    fixture.reconcile().await;
    fixture.finish_plan("sha256:bb", Standing::Pending).await;
    assert_eq!(fixture.run_kind(), Some(RunKind::Replicate));
    assert!(!fixture.run().cancelled);
    fixture.review("bob", json!({"spec": {"digest": "sha256:bb"}}));
    fixture.reconcile().await;
    assert!(fixture.run().cancelled);
    fixture.finish(Err(RunError::Abandoned)).await;
    assert_eq!(fixture.run_kind(), Some(RunKind::Apply(PlanKind::Apply)));
}
