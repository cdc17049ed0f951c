//! Status updates, failures and retries.

use std::sync::atomic::Ordering;

use ashlar_controller_model::sources::source_mac::FetchedRevision;

use super::*;
use crate::cluster::watches::index::ObjectKey;

#[tokio::test]
async fn a_result_is_retained_until_the_status_is_written() {
    let fixture = Fixture::new().await;
    fixture
        .executor
        .finish(Err(RunError::failed(Reason::PlanFailed, "Timeout.")));
    fixture.api.deny("workspaces/app/status");
    assert!(reconcile(&fixture.context, "team", "app").await.is_err());
    assert!(fixture.run_kind().is_some() && fixture.event_reasons().is_empty());
    fixture.api.allow_all();
    fixture.reconcile().await;
    assert_eq!((fixture.status().failures, fixture.run_kind()), (1, None));
    assert_eq!(fixture.event_reasons(), ["PlanFailed"]);
}

#[tokio::test]
async fn a_failed_plan_is_retried_once_per_request_or_restart() {
    let failure = || Err(RunError::failed(Reason::InvalidConfiguration, "Invalid."));
    let fixture = Fixture::new().await;
    fixture.finish(failure()).await;
    assert_eq!(
        (&*fixture.ready(), fixture.run_kind()),
        ("False/InvalidConfiguration", None)
    );
    fixture.annotate(ashlar_api::REQUESTED_AT);
    fixture.reconcile().await;
    fixture.finish(failure()).await;
    assert_eq!((fixture.status().failures, fixture.run_kind()), (2, None));
    fixture.api.patch(
        WORKSPACE,
        &json!({"status": {"nextRunAt": "2999-01-01T00:00:00Z"}}),
    );
    let restarted = Fixture::start_operator(fixture.api);
    restarted.reconcile().await;
    restarted.finish(failure()).await;
    assert_eq!((restarted.status().failures, restarted.run_kind()), (3, None));
}

#[tokio::test]
async fn a_missing_secret_is_named_and_watched() {
    let fixture = Fixture::pending().await;
    fixture.api.remove(SECRET);
    fixture.reconcile().await;
    assert_eq!(fixture.ready(), "False/InputMissing");
    assert!(fixture.status().conditions[0].message.contains("\"team/db\""));
    assert_eq!(
        fixture
            .context
            .index
            .readers(&ObjectKey::new("Secret", "team", "db"))
            .len(),
        1
    );
}

#[tokio::test]
async fn a_lost_or_unreadable_state_is_never_treated_as_empty() {
    for lose in [ApiServer::remove, ApiServer::deny] {
        let fixture = Fixture::applied().await;
        lose(&fixture.api, STATE);
        fixture.rotate_secret();
        fixture.reconcile().await;
        assert_eq!(
            (&*fixture.ready(), fixture.run_kind()),
            ("False/Unreadable", None)
        );
        assert_eq!(fixture.status().state.unwrap().resource_count, 1);
    }
}

#[tokio::test]
async fn a_users_lock_is_reported_and_a_replicas_is_left_to_that_replica() {
    for (by_replica, ready) in [(false, "False/LockHeld"), (true, "False/AwaitingApproval")] {
        let fixture = Fixture::approved().await;
        let lock = HeldLock {
            by_replica,
            ..HeldLock::default()
        };
        fixture.finish(Err(RunError::LockHeld(Box::new(lock)))).await;
        assert_eq!(fixture.ready(), ready);
    }
}

#[tokio::test]
async fn a_periodic_plan_writes_nothing_while_it_runs() {
    let fixture = Fixture::applied().await;
    fixture.skip_wait();
    let writes = fixture.api.writes();
    fixture.reconcile().await;
    assert_eq!(
        fixture.run_kind(),
        Some(RunKind::Plan(PlanKind::Apply, Cause::Interval))
    );
    assert!(fixture.lock().await);
    assert_eq!(fixture.api.writes(), writes);
    assert!(
        !fixture
            .api
            .get(WORKSPACE)
            .unwrap()
            .to_string()
            .contains("hunter22")
    );
}

#[tokio::test]
async fn shutdown_records_the_last_result_and_starts_nothing() {
    let fixture = Fixture::approved().await;
    assert!(fixture.lock().await);
    fixture.context.draining.store(true, Ordering::SeqCst);
    fixture
        .finish(Err(RunError::Cancelled("Stopped.".to_owned())))
        .await;
    assert_eq!(fixture.status().last_failure.unwrap().reason, "Interrupted");
    assert_eq!((fixture.status().failures, fixture.run_kind()), (0, None));
}

#[tokio::test]
async fn a_git_source_is_fetched_before_it_is_planned() {
    let fixture = Fixture::pending().await;
    fixture.edit(json!({"source": {"inline": null, "git": {"url": "https://h.test/r"}}}));
    fixture.approve(DIGEST).await;
    assert_eq!(fixture.ready(), "Unknown/Fetching");
    let request = fixture.run().request;
    let RunAction::Fetch(fetch) = &request.action else {
        panic!("not a fetch")
    };
    fixture
        .finish(Err(RunError::fetch_failed(
            fetch,
            None,
            "Unreachable.".to_owned(),
        )))
        .await;
    assert_eq!(
        (&*fixture.ready(), fixture.run_kind()),
        ("False/SourceFailed", None)
    );
    fixture.annotate(ashlar_api::REQUESTED_AT);
    fixture.reconcile().await;
    let fetched = FetchedRevision {
        revision: "r".into(),
        digest: "d".into(),
        config_digest: "c".into(),
        depends_on_variables: false,
    };
    let source = Box::new(
        fetch
            .key
            .sign(&fetched, Vec::new(), &fixture.context.key.workspace("uid")),
    );
    fixture
        .finish(Ok(Outcome::Fetched {
            source,
            previous_mac: None,
            branches: Default::default(),
        }))
        .await;
    assert_eq!(
        fixture.run_kind(),
        Some(RunKind::Plan(PlanKind::Apply, Cause::InputsChanged))
    );
}

#[tokio::test]
async fn each_wait_for_a_user_publishes_one_event() {
    type Change = fn(&Fixture);
    let cases: [(Change, &str); 4] = [
        (|f| f.api.remove(SECRET), "InputMissing"),
        (|f| f.api.deny(SECRET), "Unreadable"),
        (|f| f.api.remove(STATE), "StateConflict"),
        (
            |f| f.edit(json!({"providers": {"sidecars": ["a/b"]}})),
            "InvalidConfiguration",
        ),
    ];
    for (change, reason) in cases {
        let fixture = Fixture::applied().await;
        let before = fixture.event_reasons().len();
        change(&fixture);
        fixture.reconcile().await;
        fixture.edit(json!({"interval": "1h"}));
        fixture.reconcile().await;
        assert_eq!(fixture.event_reasons()[before..], [reason]);
    }
}
