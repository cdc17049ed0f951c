//! Which plans may be minimal, and what they leave to the periodic check.

use std::time::Duration;

use ashlar_controller_model::reporting::time::status_time_after;

use super::*;

impl Fixture {
    /// Changes the module, and returns whether its plan may be minimal.
    async fn commit_allows_minimal(&self, text: &str) -> bool {
        self.edit(
            json!({"plan": {"minimalRefresh": true}, "source": {"inline": {"files": {"main.tf": text}}}}),
        );
        self.reconcile().await;
        let request = self.run().request;
        let RunAction::Plan(params) = &request.action else {
            panic!("not a plan")
        };
        params.minimal_refresh.is_some()
    }

    async fn finish_minimal_plan(&self, digest: &str, standing: Standing, changes: &str) {
        assert!(self.lock().await);
        let plan = PlanStatus {
            minimal_refresh: true,
            basis: self.basis(),
            ..plan(digest, standing)
        };
        let contents = PlanContents {
            changes: parse(changes),
            is_managing: true,
            ..PlanContents::default()
        };
        self.finish(Ok(Outcome::Planned {
            plan: Box::new(plan),
            contents: Some(contents),
            remainder_of: None,
            providers: Vec::new(),
            outputs: None,
        }))
        .await;
    }

    fn make_check_due(&self) {
        self.api.patch(
            WORKSPACE,
            &json!({"status": {"nextRunAt": "2000-01-01T00:00:00Z"}}),
        );
    }
}

// Guards: guarantee a-minimal-plan-hides-nothing
#[tokio::test]
async fn commits_applies_and_restarts_do_not_postpone_the_check() {
    let mut fixture = Fixture::applied().await;
    let last = status_time(ashlar_clock::now() - Duration::from_secs(100));
    let due = status_time_after(last.0, Duration::from_secs(500));
    fixture.api.patch(
        WORKSPACE,
        &json!({"status": {"nextRunAt": due, "lastFullRefreshAt": last}}),
    );
    for digest in [OTHER, "sha256:cc"] {
        assert!(fixture.commit_allows_minimal(&format!("# {digest}")).await);
        fixture
            .finish_minimal_plan(digest, Standing::Pending, "update rule.ssh")
            .await;
        fixture = Fixture::start_operator(fixture.api);
        fixture.approve(digest).await;
        fixture.finish_apply(1).await;
        assert_contains(
            fixture.held().await,
            &format!("last full check was at {}", last.0),
        );
        assert_eq!(fixture.status().next_run_at.as_ref(), Some(&due));
    }
    fixture.make_check_due();
    assert!(!fixture.commit_allows_minimal("# due").await);
    fixture.finish_plan("sha256:dd", Standing::Empty).await;
    assert!(fixture.status().last_full_refresh_at.unwrap().0 > last.0);
    assert!(fixture.commit_allows_minimal("# after the check").await);
}

#[tokio::test]
async fn a_request_that_accompanies_an_edit_reads_every_object() {
    let fixture = Fixture::applied().await;
    fixture.annotate(ashlar_api::REQUESTED_AT);
    assert!(!fixture.commit_allows_minimal("# edited").await);
}

#[tokio::test]
async fn the_option_does_not_invalidate_a_pending_plan() {
    let fixture = Fixture::pending().await;
    for value in [true, false] {
        fixture.edit(json!({"plan": {"minimalRefresh": value}}));
        assert_contains(fixture.held().await, DIGEST);
    }
}

// Guards: guarantee a-minimal-plan-hides-nothing
#[tokio::test]
async fn a_hold_that_a_minimal_plan_lacks_lasts_until_an_unshared_check() {
    let fixture = Fixture::applied().await;
    assert!(fixture.commit_allows_minimal("# edited").await);
    fixture
        .finish_minimal_plan(OTHER, Standing::Pending, "update rule.ssh")
        .await;
    fixture.review("bob", json!({"spec": {"digest": OTHER, "decision": "Reject"}}));
    fixture.reconcile().await;
    assert!(fixture.commit_allows_minimal("# reverted").await);
    fixture
        .finish_minimal_plan("sha256:cc", Standing::Empty, "")
        .await;
    assert_eq!(fixture.status().holds.len(), 1);

    fixture.make_check_due();
    fixture.reconcile().await;
    let request = fixture.run().request;
    let RunAction::Plan(params) = &request.action else {
        panic!("not a plan")
    };
    assert!(params.minimal_refresh.is_none() && !params.check.unwrap().may_share);
    fixture.finish_plan("sha256:cc", Standing::Empty).await;
    assert!(fixture.status().holds.is_empty());
}
