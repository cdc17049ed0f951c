//! The effects of previews on a Workspace: the holds of rejected ones, and the digests of approved ones.

use ashlar_api::{Hold, REJECTED_CHANGES, REJECTED_STATE};

use super::*;

const LONG_AGO: &str = "2025-01-01T00:00:00Z";

/// The Workspace is up to date under `Auto`. Bob has rejected a preview whose PullRequest is gone.
async fn rejected(annotations: Value, workspace: &str) -> Fixture {
    let fixture = Fixture::applied().await;
    fixture
        .edit(json!({"approval": {"policy": "Auto"}, "pullRequests": {"repositoryRef": {"name": "infra"}}}));
    let spec = json!({"workspace": workspace, "decision": "Reject", "digest": "sha256:cc", "pullRequest": "infra-7"});
    let metadata = json!({"annotations": annotations, "creationTimestamp": LONG_AGO});
    fixture.review("bob", json!({"metadata": metadata, "spec": spec}));
    fixture.reconcile().await;
    fixture
}

async fn rejected_deletion() -> Fixture {
    rejected(json!({REJECTED_CHANGES: r#"{"delete": ["a.db"]}"#}), "app").await
}

async fn plan_again(fixture: &Fixture, digest: &str, standing: Standing, changes: &str) {
    let request = json!({"metadata": {"annotations": {ashlar_api::REQUESTED_AT: digest}}});
    fixture.api.patch(WORKSPACE, &request);
    fixture.reconcile().await;
    fixture.finish_plan_with(digest, standing, changes).await;
}

fn hold(fixture: &Fixture) -> Hold {
    let [hold] = fixture.status().holds.try_into().unwrap();
    hold
}

// Guards: guarantee a-preview-changes-nothing
#[tokio::test]
async fn the_hold_begins_immediately_and_lasts_until_its_change_is_applied() {
    let fixture = rejected_deletion().await;
    assert_eq!(hold(&fixture).changes, parse("delete a.db"));
    assert_contains(fixture.api.get(STATE).unwrap().to_string(), "preview:infra-7/");
    plan_again(&fixture, "sha256:dd", Standing::Empty, "").await;
    plan_again(&fixture, OTHER, Standing::Pending, "delete a.db, create a.b").await;
    assert_contains(fixture.held().await, "rejected by bob: delete a.db");

    fixture.review("carol", json!({"spec": {"digest": OTHER}}));
    assert!(fixture.starts_apply().await);
    fixture.finish_apply(1).await;
    assert_eq!(fixture.status().holds, []);
    let approvals = fixture.api.list("planapprovals");
    assert!(
        approvals
            .iter()
            .all(|approval| approval["spec"]["decision"] != "Reject")
    );
}

#[tokio::test]
async fn a_rejection_follows_the_state_and_holds_everything_if_its_changes_are_unknown() {
    let fixture = rejected(json!({REJECTED_STATE: "tfstate-default-app"}), "former-name").await;
    assert!(hold(&fixture).changes["delete"].contains("*"));
    let other = rejected(json!({REJECTED_STATE: "tfstate-default-other"}), "other").await;
    assert_eq!(other.status().holds, []);
}

#[tokio::test]
async fn neither_an_earlier_apply_nor_a_match_of_a_pattern_ends_the_hold() {
    for (changes, is_approved) in [
        (r#"{"delete": ["a.r[0]"]}"#, false),
        (r#"{"delete": ["a.r[*"]}"#, true),
    ] {
        let fixture = Fixture::applied().await;
        let reject = || {
            let spec = json!({"decision": "Reject", "digest": "sha256:cc", "pullRequest": "infra-7"});
            let metadata = json!({"annotations": {REJECTED_CHANGES: changes}, "creationTimestamp": LONG_AGO});
            fixture.review("bob", json!({"metadata": metadata, "spec": spec}));
        };
        plan_again(&fixture, OTHER, Standing::Pending, "delete a.r[0]").await;
        fixture.review("carol", json!({"spec": {"digest": OTHER}}));
        if is_approved {
            reject();
        }
        assert!(fixture.starts_apply().await);
        if !is_approved {
            assert!(fixture.lock().await);
            reject();
        }
        fixture.finish_apply(1).await;
        assert_eq!(json!(hold(&fixture).changes), changes.parse::<Value>().unwrap());
    }
}

#[tokio::test]
async fn each_rejecting_user_has_a_hold() {
    let fixture = rejected_deletion().await;
    let decide = |user: &str, decision: &str, time: &str| {
        let spec = json!({"decision": decision, "digest": "sha256:cc", "pullRequest": "infra-7"});
        fixture.review(
            user,
            json!({"metadata": {"creationTimestamp": time}, "spec": spec}),
        );
    };
    decide("carol", "Reject", LONG_AGO);
    decide("bob", "Approve", "2025-01-02T00:00:00Z");
    fixture.reconcile().await;
    assert_eq!(hold(&fixture).user.as_deref(), Some("carol"));
}

#[tokio::test]
async fn the_approval_of_a_different_preview_does_not_end_the_hold() {
    for rejected_request in ["infra-7", "infra-6"] {
        let fixture = Fixture::applied().await;
        fixture.edit(json!({"pullRequests": {"repositoryRef": {"name": "infra"}}}));
        let spec = json!({"decision": "Reject", "digest": "sha256:cc", "pullRequest": rejected_request});
        let annotations = json!({REJECTED_CHANGES: r#"{"update": ["a.db"]}"#});
        let metadata = json!({"annotations": annotations, "creationTimestamp": LONG_AGO});
        fixture.review("bob", json!({"metadata": metadata, "spec": spec}));
        fixture.reconcile().await;
        assert_eq!(hold(&fixture).changes, parse("update a.db"));

        fixture.put_request("Open", &[["sha256:dd", "later", "update a.db"]], None);
        fixture.review(
            "bob",
            json!({"spec": {"digest": "sha256:dd", "pullRequest": "infra-7"}}),
        );
        fixture.reconcile().await;
        assert_eq!(hold(&fixture).changes, parse("update a.db"), "{rejected_request}");
    }
}

#[tokio::test]
async fn a_dismissal_needs_the_rejecting_user_or_the_requirement() {
    for (users, is_dismissed) in [
        (&["carol"][..], false),
        (&["carol", "dave"], true),
        (&["bob"], true),
    ] {
        let fixture = rejected_deletion().await;
        fixture.edit(json!({"approval": {"require": {"count": 2}}}));
        let digest = hold(&fixture).digest();
        for user in users {
            fixture.review(user, json!({"spec": {"digest": digest}}));
        }
        fixture.reconcile().await;
        assert_eq!(fixture.status().holds.is_empty(), is_dismissed, "{users:?}");
        let has_event = fixture.event_reasons().contains(&"RejectionDismissed".to_owned());
        assert_eq!(has_event, is_dismissed, "{users:?}");
    }
}

// Guards: guarantee a-preview-changes-nothing
#[tokio::test]
async fn the_changes_of_another_commit_are_held_only_if_its_pull_request_may_be_merged() {
    let previews = [
        ["sha256:dd", "later", "create a.b, update a.c"],
        ["sha256:cc", "first", "delete a.db"],
    ];
    for (state, planned, is_held) in [
        ("Open", "update a.c", false),
        ("Closed", "update a.c", false),
        ("Merged", "update a.c", true),
        ("Open", "create a.b, update a.c, update a.d", true),
    ] {
        let fixture = rejected_deletion().await;
        fixture.put_request(state, &previews, None);
        plan_again(&fixture, OTHER, Standing::Pending, planned).await;
        assert_eq!(fixture.starts_apply().await, !is_held, "{state}: {planned}");
    }
}

#[tokio::test]
async fn a_dismissal_ends_the_hold_of_a_later_commit_but_not_that_of_a_rejected_plan() {
    const MERGED: &str = "delete a.db, create a.c";
    for rejecter in [None, Some("bob"), Some("carol")] {
        let fixture = rejected_deletion().await;
        let previews = [
            ["sha256:dd", "later", MERGED],
            ["sha256:cc", "first", "delete a.db"],
        ];
        fixture.put_merged_request(&previews, "InProgress");
        plan_again(&fixture, OTHER, Standing::Pending, MERGED).await;
        assert_eq!(fixture.status().holds[1].changes, parse("create a.c"));
        if let Some(user) = rejecter {
            let key = format!("planapprovals/review-{}", fixture.api.writes());
            fixture.review(user, json!({"spec": {"decision": "Reject", "digest": OTHER}}));
            fixture.reconcile().await;
            fixture.api.remove(&key);
        }
        let digest = fixture.status().holds[0].digest();
        fixture.review("dave", json!({"spec": {"digest": digest}}));
        assert_eq!(fixture.starts_apply().await, rejecter.is_none(), "{rejecter:?}");
        if rejecter.is_some() {
            let hold = hold(&fixture);
            assert_eq!((hold.user.as_deref(), &hold.changes), (rejecter, &parse(MERGED)));
        }
    }
}

#[tokio::test]
async fn an_apply_after_the_merge_ends_a_pattern_only_if_it_was_previewed_for_the_rejected_commit() {
    const PATTERN: &str = "delete a.r[*";
    for (previewed, commit, is_ended) in [
        (OTHER, "first", true),
        (OTHER, "later", false),
        ("sha256:dd", "first", false),
    ] {
        let fixture = rejected(
            json!({REJECTED_CHANGES: json!(parse(PATTERN)).to_string()}),
            "app",
        )
        .await;
        plan_again(&fixture, OTHER, Standing::Pending, "delete a.r[0]").await;
        fixture.review("carol", json!({"spec": {"digest": OTHER}}));
        assert!(fixture.starts_apply().await);
        fixture.finish_apply(1).await;
        fixture.put_merged_request(
            &[[previewed, commit, PATTERN], ["sha256:cc", "first", PATTERN]],
            "Applied",
        );
        fixture.reconcile().await;
        assert_eq!(
            fixture.status().holds.is_empty(),
            is_ended,
            "{previewed} {commit}"
        );
    }
}

const REJECTED: [&str; 3] = ["sha256:cc", "first", "delete a.db"];

async fn start_approved_deletion(fixture: &Fixture) {
    plan_again(fixture, OTHER, Standing::Pending, "delete a.db").await;
    fixture.review("carol", json!({"spec": {"digest": OTHER}}));
    assert!(fixture.starts_apply().await);
}

fn rejection_name(fixture: &Fixture) -> Option<String> {
    let approvals = fixture.api.list("planapprovals");
    let rejection = approvals
        .iter()
        .find(|approval| approval["spec"]["decision"] == "Reject")?;
    rejection["metadata"]["name"].as_str().map(str::to_owned)
}

#[tokio::test]
async fn an_apply_that_may_predate_the_merge_does_not_end_the_hold() {
    for (state, outcome, is_held) in [
        ("Open", None, true),
        ("Merged", None, true),
        ("Merged", Some("InProgress"), false),
        ("Closed", None, false),
    ] {
        let fixture = rejected_deletion().await;
        fixture.put_request(state, &[REJECTED], outcome);
        start_approved_deletion(&fixture).await;
        fixture.finish_apply(1).await;
        assert_eq!(
            fixture.status().holds.len(),
            usize::from(is_held),
            "{state} {outcome:?}"
        );
        assert_eq!(rejection_name(&fixture).is_some(), is_held, "{state} {outcome:?}");
    }
}

#[tokio::test]
async fn the_hold_outlasts_an_apply_without_its_plan_approval_or_an_authentic_status() {
    for state in ["Open", "Closed"] {
        let fixture = rejected_deletion().await;
        fixture.put_request("Open", &[REJECTED], None);
        fixture
            .api
            .patch("pullrequests/infra-7", &json!({"status": {"state": state}}));
        fixture
            .api
            .remove(&format!("planapprovals/{}", rejection_name(&fixture).unwrap()));
        start_approved_deletion(&fixture).await;
        fixture.finish_apply(1).await;
        assert_eq!(hold(&fixture).changes, parse("delete a.db"), "{state}");
    }
}

#[tokio::test]
async fn the_hold_ends_when_the_pull_request_records_that_the_apply_followed_the_merge() {
    for (previewed, listed, outcome, is_ended) in [
        (OTHER, "a.other", "Applied", true),
        ("sha256:dd", "a.db", "Applied", true),
        ("sha256:dd", "a.other", "Applied", false),
        ("sha256:dd", "a.db", "InProgress", false),
        ("sha256:dd", "a.db", "UpToDate", false),
    ] {
        let fixture = rejected_deletion().await;
        fixture.put_request("Open", &[REJECTED], None);
        start_approved_deletion(&fixture).await;
        fixture.finish_apply(1).await;
        let plan = json!({"changes": [{"address": listed, "action": "delete"}]});
        fixture.api.patch(WORKSPACE, &json!({"status": {"plan": plan}}));
        fixture.put_merged_request(&[[previewed, "later", "delete a.db"], REJECTED], outcome);
        fixture.reconcile().await;
        let ended = (
            fixture.status().holds.is_empty(),
            rejection_name(&fixture).is_none(),
        );
        assert_eq!(ended, (is_ended, is_ended), "{previewed} {listed} {outcome}");
    }
}

#[tokio::test]
async fn only_an_approval_on_the_same_pull_request_releases_the_changes_of_another_commit() {
    const LATER: [&str; 3] = ["sha256:dd", "later", "update a.c"];
    for (approved, is_held) in [("infra-7", false), ("infra-8", true)] {
        let fixture = rejected_deletion().await;
        fixture.put_merged_request(&[LATER, REJECTED], "InProgress");
        fixture.put_numbered_request(8, "Open", &[LATER], None);
        fixture.review(
            "bob",
            json!({"spec": {"digest": "sha256:dd", "pullRequest": approved}}),
        );
        plan_again(&fixture, OTHER, Standing::Pending, "update a.c").await;
        assert_eq!(fixture.starts_apply().await, !is_held, "{approved}");
    }
}

#[tokio::test]
async fn an_apply_does_not_end_the_hold_while_listing_pull_requests_is_forbidden() {
    let fixture = rejected_deletion().await;
    fixture.put_request("Open", &[REJECTED], None);
    fixture.api.deny("pullrequests");
    start_approved_deletion(&fixture).await;
    fixture.finish_apply(1).await;
    assert_eq!(hold(&fixture).changes, parse("delete a.db"));
}

#[tokio::test]
async fn a_failed_apply_of_the_previewed_plan_does_not_end_the_hold() {
    for commit in ["first", "later"] {
        let fixture = rejected_deletion().await;
        fixture.put_request("Open", &[REJECTED], None);
        start_approved_deletion(&fixture).await;
        assert!(fixture.lock().await);
        let begun = Basis {
            begun_plan: Some(OTHER.to_owned()),
            ..fixture.basis()
        };
        fixture.put_state(STATE, &begun, 1);
        fixture
            .finish(Err(RunError::failed(
                Reason::ApplyFailed,
                "It failed.".to_owned(),
            )))
            .await;
        assert_eq!(fixture.status().spent_plans[0], OTHER);

        fixture.put_merged_request(&[[OTHER, commit, "delete a.db"], REJECTED], "Applied");
        fixture.reconcile().await;
        assert_eq!(hold(&fixture).changes, parse("delete a.db"), "{commit}");
    }
}

/// The digests that the next plan may keep from an earlier release.
async fn known_digests(fixture: &Fixture) -> Vec<String> {
    fixture.annotate(ashlar_api::REQUESTED_AT);
    fixture.reconcile().await;
    let request = fixture.run().request;
    let RunAction::Plan(params) = &request.action else {
        panic!("not a plan")
    };
    Vec::from_iter(params.known_digests.iter().cloned())
}

#[tokio::test]
async fn a_plan_can_keep_the_digest_of_a_preview_before_its_merge_is_recorded() {
    const PREVIEW: &str = "sha256:cc";
    for (state, is_reset, is_known) in [
        ("Open", false, true),
        ("Open", true, true),
        ("Merged", false, true),
        ("Merged", true, true),
        ("Closed", false, false),
    ] {
        for is_reviewed_on_host in [false, true] {
            let fixture = Fixture::applied().await;
            fixture.edit(json!({"pullRequests": {"repositoryRef": {"name": "infra"}}}));
            fixture.put_request(state, &[[PREVIEW, "head", "update a.db"]], None);
            if is_reset {
                fixture.reset_preview();
            }
            if is_reviewed_on_host {
                fixture.edit(json!({"approval": {"pullRequestReviews": {"url": "https://git.example/infra", "users": [1]}}}));
            } else {
                fixture.review(
                    "bob",
                    json!({"spec": {"digest": PREVIEW, "pullRequest": "infra-7"}}),
                );
            }

            let known = known_digests(&fixture).await;
            assert_eq!(
                known.iter().any(|digest| digest == PREVIEW),
                is_known,
                "{state}, reset: {is_reset}, reviewed on the host: {is_reviewed_on_host}"
            );
        }
    }
}

#[tokio::test]
async fn an_open_pull_request_without_a_decision_does_not_affect_the_digest() {
    let fixture = Fixture::applied().await;
    fixture.edit(json!({"pullRequests": {"repositoryRef": {"name": "infra"}}}));
    fixture.put_numbered_request(6, "Open", &[["sha256:cc", "head", "update a.db"]], None);
    fixture.put_request("Merged", &[["sha256:dd", "head", "update a.db"]], None);
    fixture.review(
        "bob",
        json!({"spec": {"digest": "sha256:dd", "pullRequest": "infra-7"}}),
    );

    let known = known_digests(&fixture).await;
    assert!(known.contains(&"sha256:dd".to_owned()), "{known:?}");
    assert!(!known.contains(&"sha256:cc".to_owned()), "{known:?}");
}
