//! The `Applied` condition describes applies, however they end, and no other run.

use super::*;

fn applied(fixture: &Fixture) -> String {
    let conditions = fixture.status().conditions;
    let condition = conditions.iter().find(|condition| condition.type_ == "Applied");
    condition.map_or_else(String::new, |found| format!("{}/{}", found.status, found.reason))
}

/// One plan is applied, and the next one is being created.
async fn planning() -> Fixture {
    let fixture = Fixture::applied().await;
    fixture.rotate_secret();
    fixture.reconcile().await;
    fixture
}

/// One plan is applied, and the apply of the next one is queued.
async fn queued() -> Fixture {
    let fixture = planning().await;
    fixture.finish_plan(OTHER, Standing::Pending).await;
    fixture.approve(OTHER).await;
    fixture
}

/// Stores the state in which the apply has consumed its approval.
fn begin_apply(fixture: &Fixture) {
    let basis = Basis {
        serial: fixture.basis().serial + 1,
        begun_plan: Some(OTHER.to_owned()),
        ..fixture.basis()
    };
    fixture.put_state(STATE, &basis, 1);
    fixture.interrupted.replace(Some(basis));
}

fn stopped() -> RunError {
    RunError::Cancelled("Stopped.".to_owned())
}

#[tokio::test]
async fn an_interrupted_plan_is_not_a_failed_apply() {
    let errors = [
        stopped(),
        RunError::failed(Reason::Interrupted, "It crashed."),
        RunError::failed(Reason::RunLost, "It was killed."),
    ];
    for error in errors {
        for (fixture, expected) in [(Fixture::new().await, ""), (planning().await, "True/Succeeded")] {
            assert!(fixture.lock().await);
            fixture.finish(Err(error.clone())).await;

            assert_eq!(applied(&fixture), expected, "{error:?}");
        }
    }
}

#[tokio::test]
async fn an_apply_that_is_stopped_in_the_queue_has_not_failed() {
    let fixture = queued().await;
    fixture.finish(Err(stopped())).await;

    assert_eq!(applied(&fixture), "True/Succeeded");
}

#[tokio::test]
async fn an_unsuccessful_apply_is_reported_until_another_succeeds() {
    let failed = |reason| RunError::failed(reason, "It ended.");
    for (error, expected) in [
        (stopped(), "False/Interrupted"),
        (failed(Reason::ApplyFailed), "False/ApplyFailed"),
        (failed(Reason::RunLost), "False/RunLost"),
        (failed(Reason::InvalidConfiguration), "False/InvalidConfiguration"),
    ] {
        let fixture = queued().await;
        assert!(fixture.lock().await);
        begin_apply(&fixture);
        // Request the next plan first. A retry that started before the request would be followed by a second plan.
        fixture.annotate(ashlar_api::REQUESTED_AT);
        fixture.finish(Err(error)).await;
        assert_eq!(applied(&fixture), expected);

        fixture.finish_plan("sha256:cc", Standing::Pending).await;
        assert_eq!(applied(&fixture), expected);

        fixture.approve("sha256:cc").await;
        fixture.finish_apply(1).await;
        assert_eq!(applied(&fixture), "True/Succeeded");
    }
}

#[tokio::test]
async fn an_apply_that_dies_with_its_replica_has_failed() {
    // The status reports an apply only after two seconds.
    for is_reported in [true, false] {
        let earlier = queued().await;
        assert!(earlier.lock().await);
        begin_apply(&earlier);
        if !is_reported {
            earlier.api.patch(WORKSPACE, &json!({"status": {"run": null}}));
        }

        let fixture = Fixture::start_operator(earlier.api);
        fixture.interrupted.swap(&earlier.interrupted);
        fixture.reconcile().await;
        assert_eq!(applied(&fixture), "False/Interrupted", "{is_reported}");

        fixture.finish_plan("sha256:cc", Standing::Pending).await;
        assert_eq!(applied(&fixture), "False/Interrupted", "{is_reported}");
    }
}
