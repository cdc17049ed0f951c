//! The source is fetched again before a deletion that has waited, and after a run has failed to load it.

use ashlar_controller_model::{
    run::result::{FetchFailure, RunResult},
    sources::source_mac::FetchedRevision,
};

use super::*;
use crate::workspace::observation::Recheck;

pub(super) const FETCH: Option<RunKind> = Some(RunKind::Fetch(PlanKind::Apply));
pub(super) const PLAN: Option<RunKind> = Some(RunKind::Plan(PlanKind::Apply, Cause::InputsChanged));

/// Completes the active fetch with this revision, or fails it.
pub(super) async fn finish_fetch(fixture: &Fixture, revision: Option<&str>) {
    fixture
        .finish(fetch_outcome(fixture, revision.zip(revision)))
        .await;
}

/// Completes the active fetch. `is_same` is its finding for each branch that it compares.
pub(super) async fn finish_fetch_with(fixture: &Fixture, revision: &str, is_same: bool) {
    let mut outcome = fetch_outcome(fixture, Some((revision, revision)));
    let request = fixture.run().request;
    if let (RunAction::Fetch(fetch), Ok(Outcome::Fetched { branches, .. })) = (&request.action, &mut outcome)
    {
        let found = if is_same {
            &mut branches.same
        } else {
            &mut branches.different
        };
        found.clone_from(&fetch.possible_aliases);
    }
    fixture.finish(outcome).await;
}

/// `found` is a revision and the digest of the Workspace's files in it.
fn fetch_outcome(fixture: &Fixture, found: Option<(&str, &str)>) -> Result<Outcome, RunError> {
    let request = fixture.run().request;
    let RunAction::Fetch(fetch) = &request.action else {
        panic!("not a fetch: {:?}", fixture.run_kind())
    };
    let previous_mac = fetch.previous_mac.clone();
    match found {
        Some((revision, files)) => {
            let fetched = FetchedRevision {
                revision: revision.to_owned(),
                digest: revision.to_owned(),
                config_digest: files.to_owned(),
                depends_on_variables: false,
            };
            let keys = fixture.context.key.workspace("uid");
            Ok(Outcome::Fetched {
                source: Box::new(fetch.key.sign(&fetched, Vec::new(), &keys)),
                previous_mac,
                branches: Default::default(),
            })
        }
        None => Err(RunError::FetchFailed(Box::new(FetchFailure {
            previous_mac,
            attempt: fetch.attempt.clone(),
            revision: None,
            message: "The token has expired.".to_owned(),
        }))),
    }
}

/// The Workspace follows a branch, and has started to plan the revision `removal`.
pub(super) async fn planning(policy: &str) -> Fixture {
    let fixture = Fixture::applied().await;
    let git = json!({"url": "https://git.test/app.git", "interval": "24h"});
    fixture.edit(json!({"source": {"inline": null, "git": git}, "approval": {"policy": policy}}));
    fixture.reconcile().await;
    finish_fetch(&fixture, Some("removal")).await;
    fixture
}

pub(super) async fn finish_deleting_plan(fixture: &Fixture) {
    fixture
        .finish_plan_with(OTHER, Standing::Pending, "delete rule.ssh")
        .await;
}

/// The plan of `removal` waits only for the end of a freeze.
async fn frozen(policy: &str) -> Fixture {
    let fixture = planning(policy).await;
    fixture.set_policy(json!({"freeze": true}));
    finish_deleting_plan(&fixture).await;
    if policy == "Manual" {
        fixture.review("bob", json!({"spec": {"digest": OTHER}}));
    }
    assert_contains(fixture.held().await, "False/Frozen");
    fixture
}

async fn unfreeze(fixture: &Fixture) {
    fixture.api.remove("planpolicies/p");
    fixture.reconcile().await;
}

#[tokio::test]
async fn a_deletion_that_did_not_wait_needs_no_fetch() {
    let fixture = planning("Auto").await;
    finish_deleting_plan(&fixture).await;
    assert_eq!(fixture.run_kind(), Some(RunKind::Apply(PlanKind::Apply)));
    assert!(fixture.lock().await);
}

#[tokio::test]
async fn a_plan_without_deletions_needs_no_fetch_after_a_wait() {
    let fixture = planning("Auto").await;
    fixture.set_policy(json!({"freeze": true}));
    fixture.finish_plan(OTHER, Standing::Pending).await;
    unfreeze(&fixture).await;
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn a_deletion_that_has_waited_is_applied_only_if_the_branch_still_has_it() {
    for policy in ["Auto", "Manual"] {
        for (restarts, revision) in [(false, "revert"), (true, "revert"), (false, "removal")] {
            let mut fixture = frozen(policy).await;
            if restarts {
                fixture = Fixture::start_operator(fixture.api);
            }
            unfreeze(&fixture).await;
            assert_eq!(fixture.run_kind(), FETCH, "{policy} {restarts}");
            finish_fetch(&fixture, Some(revision)).await;
            match revision {
                "revert" => assert_eq!(fixture.run_kind(), PLAN),
                _ => assert!(fixture.starts_apply().await && fixture.lock().await),
            }
        }
    }
}

#[tokio::test]
async fn a_failed_check_after_a_wait_holds_the_deletion_until_a_retry_succeeds() {
    let fixture = frozen("Auto").await;
    unfreeze(&fixture).await;
    finish_fetch(&fixture, None).await;
    assert_contains(fixture.held().await, "False/AwaitingApproval");
    assert_eq!(fixture.status().obstacles[0].reason, "SourceUnverified");
    retry_fetch(&fixture).await;
    assert!(fixture.starts_apply().await);
}

/// Ends the backoff of a failed fetch. The branch is unchanged.
async fn retry_fetch(fixture: &Fixture) {
    let due = json!({"status": {"source": {"failure": {"retryAt": "2020-01-01T00:00:00Z"}}}});
    fixture.api.patch(WORKSPACE, &due);
    fixture.reconcile().await;
    finish_fetch(fixture, Some("removal")).await;
}

#[tokio::test]
async fn the_approval_of_a_preview_does_not_count_while_any_check_has_failed() {
    for (has_waited, changes) in [(true, "update a.b"), (false, "update a.b"), (false, "delete a.b")] {
        let fixture = planning("Manual").await;
        fixture.put_merged_request(&[[OTHER, "head", changes]], "InProgress");
        fixture.review(
            "bob",
            json!({"spec": {"digest": OTHER, "pullRequest": "infra-7"}}),
        );
        if has_waited {
            fixture.set_policy(json!({"freeze": true}));
        } else {
            // The webhook of the revert arrives during the plan.
            fixture.annotate(ashlar_api::CHECK_SOURCE);
        }
        fixture.finish_plan_with(OTHER, Standing::Pending, changes).await;
        if has_waited {
            unfreeze(&fixture).await;
        }
        finish_fetch(&fixture, None).await;
        assert_contains(
            fixture.held().await,
            "the source could not be checked for a revert",
        );
        retry_fetch(&fixture).await;
        assert!(fixture.starts_apply().await, "{has_waited} {changes}");
    }
}

#[tokio::test]
async fn a_pinned_source_is_fetched_again_only_after_a_failure_to_load_it() {
    for (reason, fetches) in [(Reason::SourceFailed, true), (Reason::PlanFailed, false)] {
        let fixture = Fixture::applied().await;
        let commit = "a".repeat(40);
        let git = json!({"url": "https://git.test/app.git", "ref": {"commit": commit}});
        fixture.edit(json!({"source": {"inline": null, "git": git}}));
        fixture.reconcile().await;
        finish_fetch(&fixture, Some(&commit)).await;
        fixture.finish(Err(RunError::failed(reason, "It failed."))).await;
        assert_eq!(fixture.run_kind(), None);
        fixture.annotate(ashlar_api::REQUESTED_AT);
        fixture.reconcile().await;
        if fetches {
            assert!(matches!(&fixture.run().request.action, RunAction::Fetch(fetch) if fetch.reloads));
            finish_fetch(&fixture, Some(&commit)).await;
        }
        assert!(matches!(fixture.run_kind(), Some(RunKind::Plan(..))));
    }
}

#[tokio::test]
async fn a_request_fetches_for_a_deletion_only_if_prevent_destroy_has_stopped_it() {
    let released = "This plan would destroy a.b, which sets lifecycle.prevent_destroy. Revert the change.";
    for (is_destroy_prevented, message, fetches) in [
        (true, "It failed.", true),
        (false, released, true),
        (false, "Timeout while reading bucket.prevent_destroy.", false),
    ] {
        let fixture = planning("Auto").await;
        fixture.finish_plan(OTHER, Standing::Empty).await;
        fixture.edit(json!({"deletionPolicy": "Destroy"}));
        fixture.delete();
        fixture.reconcile().await;

        let failure = RunResult {
            is_destroy_prevented,
            ..Err(RunError::failed(Reason::PlanFailed, message)).into()
        };
        fixture.executor.finish_with(&failure);
        assert_contains(fixture.held().await, "False/PlanFailed");

        // The request first repeats the plan.
        fixture.annotate(ashlar_api::REQUESTED_AT);
        fixture.reconcile().await;
        fixture.executor.finish_with(&failure);
        fixture.reconcile().await;

        let has_fetch = fixture.run_kind() == Some(RunKind::Fetch(PlanKind::Destroy));
        assert_eq!(has_fetch, fetches, "{message}");
    }
}

/// Whether the active fetch can use a lookup from before its start.
fn shares_lookup(fixture: &Fixture) -> bool {
    assert_eq!(fixture.run_kind(), FETCH);
    let memos = &fixture.context.memos;
    memos.with("uid", |memo| memo.lookups.was_shared).unwrap()
}

pub(super) fn announce_push(fixture: &Fixture) {
    let push = json!({"metadata": {"annotations": {ashlar_api::CHECK_SOURCE: "push-a-1"}}});
    fixture.api.patch(WORKSPACE, &push);
}

#[tokio::test]
async fn a_lookup_from_before_the_end_of_a_freeze_does_not_release_a_deletion() {
    let fixture = frozen("Auto").await;
    announce_push(&fixture);
    unfreeze(&fixture).await;
    for is_shared in [true, false] {
        assert_eq!(shares_lookup(&fixture), is_shared);
        finish_fetch(&fixture, Some("removal")).await;
    }
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn an_edit_or_request_does_not_use_the_lookup_of_a_push() {
    let events: [fn(&Fixture); 2] = [
        |fixture| fixture.edit(json!({"interval": "2h"})),
        |fixture| fixture.annotate("reconcile.fluxcd.io/requestedAt"),
    ];
    for event in events {
        let fixture = frozen("Auto").await;
        announce_push(&fixture);
        event(&fixture);
        fixture.reconcile().await;
        assert!(!shares_lookup(&fixture));
    }
}

#[tokio::test]
async fn a_deletion_from_a_shared_lookup_is_checked_again_even_without_a_wait() {
    for revision in ["second-removal", "revert"] {
        let fixture = planning("Auto").await;
        // The push arrives during the plan, so the Workspace is never idle.
        announce_push(&fixture);
        finish_deleting_plan(&fixture).await;
        assert!(shares_lookup(&fixture));
        assert_eq!(
            fixture.context.memos.with("uid", |memo| memo.recheck),
            Some(Recheck::NotNeeded)
        );
        finish_fetch(&fixture, Some("second-removal")).await;
        finish_deleting_plan(&fixture).await;
        assert!(!shares_lookup(&fixture));
        finish_fetch(&fixture, Some(revision)).await;
        match revision {
            "revert" => assert_eq!(fixture.run_kind(), PLAN),
            _ => assert!(fixture.starts_apply().await && fixture.lock().await),
        }
    }
}

#[tokio::test]
async fn recording_an_unrelated_commit_needs_no_further_reconcile() {
    for (files, is_skipped) in [("removal", true), ("other", false)] {
        let fixture = planning("Auto").await;
        fixture.finish_plan(OTHER, Standing::Empty).await;
        announce_push(&fixture);
        fixture.reconcile().await;
        fixture
            .executor
            .finish(fetch_outcome(&fixture, Some(("next", files))));
        Box::pin(reconcile(&fixture.context, "team", "app"))
            .await
            .unwrap();
        let (object, writes) = (fixture.api.get(WORKSPACE).unwrap(), fixture.api.writes());
        let version = object["metadata"]["resourceVersion"].as_str();
        assert_eq!(
            fixture.context.own_writes.take("team", "app", version).is_some(),
            is_skipped
        );
        fixture.reconcile().await;
        assert_eq!(
            (fixture.api.writes(), fixture.run_kind()) == (writes, None),
            is_skipped
        );
    }
}
