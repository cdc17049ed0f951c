//! An apply that has waited in the queue checks its source before it takes the lock.

use std::time::Duration;

use ashlar_api::{HostReview, PullRequest, Workspace};
use ashlar_controller_model::{kubernetes::workspace_ref::WorkspaceRef, sources::source::FetchRequest};
use ashlar_githost::Restoration;
use ashlar_store::{
    LockInfo,
    kube::{Presence, WorkspaceKeys, acquire},
};
use async_trait::async_trait;

use super::{
    sources::{PLAN, announce_push, finish_deleting_plan, finish_fetch, planning},
    *,
};
use crate::workspace::context::{HostReader, RevisionReader};

/// The revision of the branch, or `None` if its server is unreachable.
///
/// The revisions `unrelated` and `restored` have the files of `removal`.
pub(super) struct Branch(pub(super) Option<&'static str>);

#[async_trait]
impl RevisionReader for Branch {
    async fn latest(&self, _: &FetchRequest) -> Option<String> {
        self.0.map(str::to_owned)
    }

    async fn config_digest(
        &self,
        _: &FetchRequest,
        revision: &str,
        _: &WorkspaceRef,
        _: &WorkspaceKeys,
        _: Duration,
    ) -> Option<String> {
        match revision {
            "unrelated" | "restored" => Some("removal".to_owned()),
            "unloadable" => None,
            _ => Some(revision.to_owned()),
        }
    }
}

#[tokio::test]
async fn a_deletion_that_was_queued_before_a_restart_continues_only_if_the_branch_is_unchanged() {
    for revision in [Some("removal"), Some("revert"), None] {
        let earlier = planning("Auto").await;
        finish_deleting_plan(&earlier).await;
        let job = earlier.run();
        let mut fixture = Fixture::start_operator(earlier.api);
        fixture.context.options.revision_reader = Some(Arc::new(Branch(revision)));
        fixture.executor.adopt(job);
        let is_confirmed = fixture.lock().await;
        assert_eq!(is_confirmed, revision == Some("removal"), "{revision:?}");
        if !is_confirmed {
            // The fetch decides, so a reader that always fails cancels only one apply.
            fixture.finish(Err(RunError::Abandoned)).await;
            finish_fetch(&fixture, revision.or(Some("removal"))).await;
            match revision {
                Some(_) => assert_eq!(fixture.run_kind(), PLAN),
                None => assert!(fixture.starts_apply().await && fixture.lock().await),
            }
        }
    }
}

/// The apply of `removal` is queued. Its plan deletes an object, or has the approval of a preview.
async fn queued(relies_on_preview: bool, branch: Branch) -> Fixture {
    let mut fixture = planning(if relies_on_preview { "Manual" } else { "Auto" }).await;
    fixture.context.options.revision_reader = Some(Arc::new(branch));

    if relies_on_preview {
        fixture.put_merged_request(&[[OTHER, "head", "update a.b"]], "InProgress");
        fixture.review(
            "bob",
            json!({"spec": {"digest": OTHER, "pullRequest": "infra-7"}}),
        );
        fixture
            .finish_plan_with(OTHER, Standing::Pending, "update a.b")
            .await;
    } else {
        finish_deleting_plan(&fixture).await;
    }
    assert!(fixture.starts_apply().await);
    fixture
}

async fn wait_in_queue() {
    tokio::time::advance(Duration::from_secs(600)).await;
}

#[tokio::test(start_paused = true)]
async fn an_apply_keeps_its_place_in_the_queue_if_the_branch_is_unchanged() {
    for relies_on_preview in [false, true] {
        for has_check_request in [false, true] {
            let fixture = queued(relies_on_preview, Branch(Some("removal"))).await;
            if has_check_request {
                announce_push(&fixture);
            }
            wait_in_queue().await;

            assert!(fixture.lock().await, "{relies_on_preview} {has_check_request}");
        }
    }
}

// Guards: guarantee edits-use-the-latest-commit
#[tokio::test(start_paused = true)]
async fn a_commit_that_is_reverted_while_its_apply_is_queued_is_not_applied() {
    for relies_on_preview in [false, true] {
        let fixture = queued(relies_on_preview, Branch(Some("revert"))).await;
        wait_in_queue().await;
        assert!(!fixture.lock().await, "{relies_on_preview}");

        fixture.finish(Err(RunError::Abandoned)).await;
        finish_fetch(&fixture, Some("revert")).await;
        assert_eq!(fixture.run_kind(), PLAN);
    }
}

/// A Git host on which only the commit `restored` follows a revert.
struct Host;

#[async_trait]
impl HostReader for Host {
    async fn reviews(&self, _: &PullRequest) -> Result<Vec<HostReview>, String> {
        Ok(Vec::new())
    }

    async fn restoration(&self, _: &PullRequest, _: &str, commit: &str) -> Result<Restoration, String> {
        Ok(if commit == "restored" {
            Restoration::Yes
        } else {
            Restoration::No
        })
    }

    async fn foreign_merge(&self, _: &Workspace, _: &str, _: &[i64]) -> Result<Option<bool>, String> {
        Ok(Some(false))
    }
}

// Guards: guarantee edits-use-the-latest-commit
#[tokio::test(start_paused = true)]
async fn a_new_commit_stops_a_queued_apply_unless_it_leaves_the_files_alone() {
    for (relies_on_preview, latest, expected) in [
        (false, "unrelated", true),
        (true, "unrelated", true),
        (false, "edited", false),
        (false, "unloadable", false),
        (false, "restored", true),
        (true, "restored", false),
    ] {
        for has_webhook in [false, true] {
            let mut fixture = queued(relies_on_preview, Branch(Some(latest))).await;
            fixture.context.options.host_reader = Some(Arc::new(Host));
            if has_webhook {
                announce_push(&fixture);
            }
            wait_in_queue().await;

            assert_eq!(
                fixture.lock().await,
                expected,
                "{relies_on_preview} {latest} {has_webhook}"
            );
        }
    }
}

#[tokio::test]
async fn a_destroy_is_confirmed_although_a_dependency_is_at_a_revision_with_other_files() {
    let mut fixture = planning("Auto").await;
    fixture.context.options.revision_reader = Some(Arc::new(Branch(Some("removal"))));
    fixture.finish_plan(OTHER, Standing::Empty).await;

    let source = fixture.api.get(WORKSPACE).unwrap()["spec"]["source"].take();
    let peer = json!({
        "metadata": {"name": "net", "namespace": "team", "uid": "net", "generation": 1},
        "spec": {"source": source},
        "status": {"source": {"revision": "earlier"}},
    });
    fixture.api.put("workspaces/net", peer);
    fixture.edit(json!({"mode": "Destroy", "dependsOn": [{"name": "net"}]}));
    fixture.reconcile().await;
    fixture
        .finish_plan_with("sha256:cc", Standing::Pending, "delete rule.ssh")
        .await;

    assert_eq!(fixture.run_kind(), Some(RunKind::Apply(PlanKind::Destroy)));
    assert!(fixture.lock().await);
}

#[tokio::test(start_paused = true)]
async fn an_unreachable_source_holds_an_apply_that_has_waited_in_the_queue() {
    for relies_on_preview in [false, true] {
        let fixture = queued(relies_on_preview, Branch(None)).await;
        wait_in_queue().await;
        assert!(!fixture.lock().await, "{relies_on_preview}");

        fixture.finish(Err(RunError::Abandoned)).await;
        finish_fetch(&fixture, None).await;
        assert_contains(fixture.held().await, "False/AwaitingApproval");

        // An approval of the unverified plan needs no further check, however long its apply waits.
        fixture.review("carol", json!({"spec": {"digest": OTHER}}));
        assert!(fixture.starts_apply().await);
        wait_in_queue().await;
        assert!(fixture.lock().await, "{relies_on_preview}");
    }
}

/// A server that reports the revision `removal`, while a user suspends the Workspace.
struct SuspendedMeanwhile(kube::Client);

#[async_trait]
impl RevisionReader for SuspendedMeanwhile {
    async fn latest(&self, _: &FetchRequest) -> Option<String> {
        let patch = kube::api::Patch::Merge(json!({"spec": {"suspend": true}}));
        let api = kube::Api::<Workspace>::namespaced(self.0.clone(), "team");
        api.patch("app", &Default::default(), &patch).await.unwrap();
        Some("removal".to_owned())
    }

    async fn config_digest(
        &self,
        _: &FetchRequest,
        _: &str,
        _: &WorkspaceRef,
        _: &WorkspaceKeys,
        _: Duration,
    ) -> Option<String> {
        None
    }
}

#[tokio::test(start_paused = true)]
async fn the_gate_is_evaluated_again_after_the_source_check() {
    let mut fixture = queued(false, Branch(None)).await;
    let reader = SuspendedMeanwhile(fixture.context.client.clone());
    fixture.context.options.revision_reader = Some(Arc::new(reader));
    wait_in_queue().await;

    assert!(!fixture.lock().await);
    assert_eq!(fixture.api.get(WORKSPACE).unwrap()["spec"]["suspend"], true);
}

#[tokio::test(start_paused = true)]
async fn a_plan_without_deletions_needs_no_check_after_a_wait_in_the_queue() {
    let fixture = planning("Auto").await;
    fixture.finish_plan(OTHER, Standing::Pending).await;
    wait_in_queue().await;

    assert!(fixture.lock().await);
}

/// A server that needs half a minute to report the revision `removal`.
struct SlowBranch;

#[async_trait]
impl RevisionReader for SlowBranch {
    async fn latest(&self, _: &FetchRequest) -> Option<String> {
        tokio::time::sleep(Duration::from_secs(30)).await;
        Some("removal".to_owned())
    }

    async fn config_digest(
        &self,
        _: &FetchRequest,
        _: &str,
        _: &WorkspaceRef,
        _: &WorkspaceKeys,
        _: Duration,
    ) -> Option<String> {
        None
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_server_costs_an_apply_its_place_only_once() {
    let mut fixture = queued(false, Branch(None)).await;
    fixture.context.options.revision_reader = Some(Arc::new(SlowBranch));
    wait_in_queue().await;
    fixture.executor.acquire_lock();
    Box::pin(reconcile(&fixture.context, "team", "app"))
        .await
        .unwrap();
    assert!(fixture.run().cancelled);

    fixture.finish(Err(RunError::Abandoned)).await;
    finish_fetch(&fixture, Some("removal")).await;
    wait_in_queue().await;
    assert!(fixture.lock().await);
}

#[tokio::test]
async fn a_fetch_does_not_report_the_apply_of_another_replica_as_lost() {
    let earlier = queued(false, Branch(Some("removal"))).await;
    assert!(earlier.lock().await);

    let client = earlier.context.client.clone();
    let slot = earlier.run().request.info.workspace.slot().unwrap();
    let presence = Presence::announce(&client, "team", "earlier").await.unwrap();
    let info = LockInfo::here("OperationTypeApply");
    let _lock = acquire(&client, &slot, &presence, info, Default::default())
        .await
        .unwrap();

    let fixture = Fixture::start_operator(earlier.api);
    let applying = fixture.status();
    announce_push(&fixture);
    fixture.reconcile().await;
    assert_eq!((fixture.run_kind(), fixture.status()), (None, applying.clone()));

    // A fetch that starts before the status reports the apply is discarded.
    fixture.api.patch(WORKSPACE, &json!({"status": {"run": null}}));
    fixture.reconcile().await;
    assert_eq!(fixture.run_kind(), Some(RunKind::Fetch(PlanKind::Apply)));

    fixture
        .api
        .patch(WORKSPACE, &json!({"status": {"run": applying.run}}));
    let before = fixture.status();
    finish_fetch(&fixture, Some("later")).await;
    assert_eq!((fixture.run_kind(), fixture.status()), (None, before));
}
