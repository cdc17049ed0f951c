//! PlanApprovals at the gate.

use ashlar_api::{AUTHOR, AUTHOR_TYPE, ApprovalState};

use super::*;

fn set_author(fixture: &Fixture, user: &str, spec: Value) {
    fixture
        .api
        .patch(WORKSPACE, &json!({"metadata": {"annotations": {AUTHOR: user}}}));
    if !spec.is_null() {
        fixture.edit(spec);
    }
}

/// Alice has created the Workspace, and its plan excludes authors.
async fn excluding_author() -> Fixture {
    let fixture = Fixture::new().await;
    set_author(&fixture, "alice", Value::Null);
    fixture.finish_plan(DIGEST, Standing::Pending).await;
    fixture.edit(json!({"approval": {"require": {"excludeAuthor": true}}}));
    fixture.reconcile().await;
    fixture
}

#[tokio::test]
async fn approvals_of_other_plans_do_not_count() {
    let fixture = Fixture::pending().await;
    fixture.review("bob", json!({"spec": {"digest": "sha256:bb"}}));
    fixture.review("bob", json!({"spec": {"workspace": "other"}}));
    assert_contains(fixture.held().await, "False/AwaitingApproval");
    fixture.review("bob", json!({}));
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn approvals_need_the_admission_policy_at_their_creation() {
    let future = "2100-01-01T00:00:00Z";
    for (binding, expected) in [
        (json!({"enforced": false}), "does not deny a forged username"),
        (
            json!({"metadata": {"creationTimestamp": future}}),
            "was created or changed later",
        ),
        (
            json!({"metadata": {"generation": 2, "managedFields": [{"time": future}]}}),
            "was created or changed later",
        ),
    ] {
        let fixture = Fixture::pending().await;
        fixture.review("bob", json!({}));
        fixture.api.patch(BINDING, &binding);
        assert_contains(fixture.held().await, expected);
        fixture.api.remove(BINDING);
        assert_contains(fixture.held().await, "or its binding is missing");
    }
}

#[tokio::test]
async fn a_rejection_cancels_a_queued_apply() {
    let fixture = Fixture::approved().await;
    fixture.review(
        "bob",
        json!({"spec": {"decision": "Reject", "comment": "no\u{1b}"}}),
    );
    assert!(!fixture.lock().await);
    fixture.finish(Err(RunError::Abandoned)).await;
    assert_contains(
        fixture.held().await,
        "False/ApprovalRejected: The plan was rejected by bob (\"no\\u001b\")",
    );
}

#[tokio::test]
async fn an_approval_that_expires_in_the_queue_is_not_applied() {
    let fixture = Fixture::pending().await;
    fixture.edit(json!({"approval": {"require": {"expireAfter": "1h"}}}));
    fixture.review("bob", json!({}));
    assert!(fixture.starts_apply().await);
    let name = fixture.api.list("planapprovals")[0]["metadata"]["name"].take();
    let backdated = json!({"metadata": {"creationTimestamp": "2021-01-01T00:00:00Z"}});
    fixture
        .api
        .patch(&format!("planapprovals/{}", name.as_str().unwrap()), &backdated);
    assert!(!fixture.lock().await);
    fixture.finish(Err(RunError::Abandoned)).await;
    assert_contains(fixture.held().await, "it expired after 1h");
}

#[tokio::test]
async fn another_users_edit_does_not_hide_an_author() {
    let fixture = excluding_author().await;
    set_author(&fixture, "bob", json!({"interval": "1h"}));
    fixture.review("alice", json!({}));
    fixture.review("bob", json!({}));
    assert_contains(
        fixture.held().await,
        "has 0 of 1 approvals for spec.approval.require. The approval by alice does not count",
    );
    fixture.review("carol", json!({}));
    assert!(fixture.starts_apply().await);
    fixture.finish_apply(1).await;
    assert!(fixture.status().authorship.unwrap().authors.is_empty());
}

#[tokio::test]
async fn automation_is_an_unknown_author_and_hides_no_earlier_one() {
    let fixture = excluding_author().await;
    let author_type = json!({"metadata": {"annotations": {AUTHOR_TYPE: "Automation"}}});
    fixture.api.patch(WORKSPACE, &author_type);
    set_author(&fixture, "flux", json!({"interval": "1h"}));
    fixture.reconcile().await;
    let authorship = fixture.status().authorship.unwrap();
    assert!(authorship.incomplete);
    assert_eq!(authorship.authors, ["alice", "flux"]);
}

#[tokio::test]
async fn an_unknown_author_needs_one_more_approval() {
    let fixture = excluding_author().await;
    // Suspending needs no annotation, so it must not attribute the Secret's change to Alice.
    fixture.edit(json!({"suspend": true}));
    fixture.rotate_secret();
    fixture.reconcile().await;
    fixture.edit(json!({"suspend": false}));
    fixture.reconcile().await;
    fixture.finish_plan("sha256:bb", Standing::Pending).await;
    fixture.review("bob", json!({"spec": {"digest": "sha256:bb"}}));
    assert_contains(
        fixture.held().await,
        ". It normally needs 1. It needs one more because a pending change has no known author",
    );

    let fixture = excluding_author().await;
    set_author(&fixture, "", json!({}));
    fixture.review("alice", json!({}));
    assert_contains(
        fixture.held().await,
        "the annotation ashlar.dev/author is not set",
    );
}

/// The users whom the plugin and the console tell that their approval would not count.
fn excluded_users(fixture: &Fixture) -> Vec<String> {
    let obstacles = fixture.status().obstacles;
    ashlar_api::approval_progress(&obstacles)
        .unwrap()
        .excluded_users
        .clone()
}

// Guards: guarantee an-apply-matches-its-review
#[tokio::test]
async fn one_known_author_gives_the_extra_approval_of_an_unknown_one() {
    let fixture = excluding_author().await;
    assert_eq!(excluded_users(&fixture), ["alice"]);
    fixture.rotate_secret();
    set_author(&fixture, "bob", json!({"interval": "1h"}));
    fixture.reconcile().await;
    fixture.finish_plan(OTHER, Standing::Pending).await;
    assert_contains(fixture.held().await, "One known author may give that approval.");
    assert_eq!(excluded_users(&fixture), [""; 0]);

    let of_plan = || json!({"spec": {"digest": OTHER}});
    fixture.review("alice", of_plan());
    assert_contains(fixture.held().await, "has 1 of 2 approvals");
    assert_eq!(excluded_users(&fixture), ["bob"]);
    fixture.review("bob", of_plan());
    assert_contains(fixture.held().await, "another author has approved it");
    fixture.review("carol", of_plan());
    assert!(fixture.starts_apply().await);
}

// Guards: guarantee an-apply-matches-its-review
#[tokio::test]
async fn a_known_author_cannot_add_to_the_approval_of_an_automated_account() {
    let fixture = excluding_author().await;
    fixture.rotate_secret();
    fixture.reconcile().await;
    fixture.finish_plan(OTHER, Standing::Pending).await;

    let of_plan = || json!({"spec": {"digest": OTHER}});
    fixture.review("alice", of_plan());
    fixture.review("system:serviceaccount:flux-system:flux", of_plan());
    assert_contains(fixture.held().await, "has 1 of 2 approvals");
    fixture.review("bob", of_plan());
    assert!(fixture.starts_apply().await);
}

#[tokio::test]
async fn an_annotation_does_not_vouch_for_changes_by_others() {
    let late = Fixture::pending().await;
    set_author(
        &late,
        "bob",
        json!({"approval": {"require": {"excludeAuthor": true}}}),
    );
    let with_secret = excluding_author().await;
    with_secret.rotate_secret();
    set_author(&with_secret, "bob", json!({"interval": "1h"}));
    let missing = excluding_author().await;
    set_author(
        &missing,
        "bob",
        json!({"variablesFrom": [{"kind": "ConfigMap", "name": "later"}]}),
    );
    for fixture in [late, with_secret, missing] {
        fixture.reconcile().await;
        if fixture.run_kind().is_some() {
            fixture.finish_plan(DIGEST, Standing::Pending).await;
        }
        assert!(fixture.status().authorship.unwrap().incomplete);
    }
}

#[tokio::test]
async fn a_rotation_adds_no_author_to_an_unchanged_plan() {
    let fixture = excluding_author().await;
    fixture.rotate_secret();
    fixture.reconcile().await;
    fixture.finish_plan(DIGEST, Standing::Pending).await;
    fixture.review("bob", json!({}));
    assert!(fixture.starts_apply().await);
}

// Guards: guarantee an-apply-matches-its-review
#[tokio::test]
async fn a_rule_with_its_own_requirement_does_not_replace_that_of_the_spec() {
    let fixture = Fixture::pending().await;
    fixture.edit(json!({"approval": {"policy": "AutoWhen", "autoWhen": ["true"], "require": {"count": 2}}}));
    fixture.set_policy(json!({"rules": [{"name": "review", "effect": "RequireApproval"}]}));
    fixture.recheck().await;
    fixture.review("bob", json!({}));
    assert_contains(fixture.held().await, "1 of 2 approvals for spec.approval.require");
}

#[tokio::test]
async fn an_approval_does_not_survive_an_edit_during_a_suspension() {
    for edit in [
        json!({"source": {"inline": {"files": {"main.tf": "# An edit."}}}}),
        json!({"env": [{"name": "REGION", "value": "other"}]}),
    ] {
        let fixture = Fixture::pending().await;
        fixture.edit(json!({"suspend": true}));
        fixture.review("bob", json!({}));
        fixture.edit(edit);
        fixture.held().await;
        fixture.edit(json!({"suspend": false}));
        fixture.reconcile().await;
        assert_eq!(
            fixture.run_kind(),
            Some(RunKind::Plan(PlanKind::Apply, Cause::InputsChanged))
        );
        fixture.finish_plan(OTHER, Standing::Pending).await;
        let waiting = fixture.held().await;
        assert!(
            waiting.starts_with("False/AwaitingApproval") && waiting.contains(OTHER),
            "{waiting}"
        );
    }
}

#[tokio::test]
async fn several_authors_learn_how_to_continue() {
    let fixture = excluding_author().await;
    let remedy = || fixture.status().obstacles[0].remedy.clone();
    assert!(!remedy().contains("several authors"), "{}", remedy());

    set_author(&fixture, "bob", json!({"interval": "1h"}));
    fixture.reconcile().await;
    assert_contains(remedy(), "let one person repeat them");
}

#[tokio::test]
async fn decisions_are_reported_while_a_job_that_did_not_start_awaits_its_retry() {
    let fixture = Fixture::pending().await;
    let state = || fixture.status().approval.unwrap().state;
    fixture.review("bob", json!({}));
    assert!(fixture.starts_apply().await);
    fixture
        .finish(Err(RunError::failed(Reason::JobFailed, "no quota")))
        .await;
    assert_eq!(state(), ApprovalState::Approved);

    fixture.review("carol", json!({"spec": {"decision": "Reject"}}));
    fixture.reconcile().await;
    assert_eq!(state(), ApprovalState::Rejected);
}
