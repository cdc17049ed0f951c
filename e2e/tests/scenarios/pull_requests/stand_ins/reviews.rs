//! Reviews on the Git host as approvals: `spec.approval.pullRequestReviews`.

use anyhow::{Context, Result};
use ashlar_e2e::{Namespace, eventually, message};
use ashlar_testkit::git_hosts::{GitHost, StandIn, Verdict};
use jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    check_requests, create_app, merge, patch_repository, propose_resource, start_github, text, wait_message,
};
use crate::{
    pull_requests::fixture::{Fixture, entry},
    team::APP,
};

const LISTED: &str = "bob";
const UNLISTED: &str = "carol";

// Guards: guarantee a-previews-approval-covers-only-the-previewed-plan
#[test]
fn only_a_listed_users_current_review_of_the_preview_approves_it() -> Result<()> {
    let fixture = start_github("host-reviews", &[])?;
    let reviews = json!({"url": fixture.host.url(), "users": [fixture.host.user(LISTED)?.id]});
    create_app(&fixture, json!({"approval": {"pullRequestReviews": reviews}}))?;

    early_and_unlisted_reviews_do_not_count(&fixture)?;
    a_listed_review_counts(&fixture)?;
    a_policy_and_a_dismissal_prevent_the_apply(&fixture)?;
    check_requests(&fixture.host)
}

fn early_and_unlisted_reviews_do_not_count(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let (number, head) = propose_resource(host, "first")?;
    // No preview can precede this review, because the Repository does not exist yet.
    host.review(number, LISTED, Verdict::Approve)?;
    fixture.create_repository(json!({}))?;
    let digest = wait_published(fixture, number, &head)?;
    host.review(number, UNLISTED, Verdict::Approve)?;
    merge(host, number)?;

    let unlisted = format!("{UNLISTED} (ID {}) is not listed", host.user(UNLISTED)?.id);
    let workspace = wait_message(&fixture.namespace, &unlisted)?;
    let early = format!("{LISTED} (ID {}) did not review after", host.user(LISTED)?.id);
    assert!(message(&workspace, "Ready").contains(&early), "{workspace:#}");
    assert_eq!(fixture.namespace.pending(APP, "")?, digest);
    fixture.apply_pending(APP).map(drop)
}

fn a_listed_review_counts(fixture: &Fixture<StandIn>) -> Result<()> {
    let host = &fixture.host;
    let (number, head) = propose_resource(host, "second")?;
    let digest = wait_published(fixture, number, &head)?;
    fixture.wait_comment(number, &["Reviews on the Git host can also approve the plan."])?;
    host.review(number, LISTED, Verdict::Approve)?;
    merge(host, number)?;
    fixture.wait_applied(APP, &digest)?;

    let runs = fixture.list("runs")?;
    let is_apply = |run: &&Value| run["spec"]["type"] == "Apply" && run["spec"]["digest"] == digest;
    let approval = &runs.iter().find(is_apply).context("the apply has no Run")?["spec"]["approval"];
    assert_eq!(approval["method"], "PullRequestReviews");
    assert_eq!(
        approval["reviews"]["reviewers"],
        json!([{"id": host.user(LISTED)?.id, "name": LISTED}])
    );
    assert!(fixture.list("planapprovals")?.is_empty());
    Ok(())
}

fn a_policy_and_a_dismissal_prevent_the_apply(fixture: &Fixture<StandIn>) -> Result<()> {
    let (namespace, host) = (&fixture.namespace, &fixture.host);
    let applied = namespace.workspace(APP)?["status"]["lastAppliedPlan"].take();
    set_policy(
        namespace,
        json!({"rules": [{"name": "approver", "effect": "RequireApproval"}]}),
    )?;
    let (number, head) = propose_resource(host, "third")?;
    let digest = wait_published(fixture, number, &head)?;
    fixture.wait_comment(number, &["| Needs 1 approval (0 of 1) |"])?;
    let review = host.review(number, LISTED, Verdict::Approve)?;
    merge(host, number)?;
    fixture.wait_request(number, "the reviewed plan needs approval", |status| {
        status["reviews"][0]["approved"] == true
            && entry(status, APP)["outcome"]["phase"] == "AwaitingApproval"
    })?;
    fixture.wait_comment(number, &["Approvals: 0 of 1."])?;
    wait_message(namespace, &format!("for rule {}/approver", namespace.name))?;

    // Only an approved plan is reported as frozen, so the review counts without the rule.
    set_policy(namespace, json!({"freeze": true}))?;
    let workspace = namespace.wait_reason(APP, "Frozen")?;
    assert_eq!(workspace["status"]["plan"]["digest"], digest);

    // Without polls, only the confirmation of the apply can notice the dismissal.
    patch_repository(fixture, json!({"pullRequests": {"interval": "1h"}}))?;
    host.dismiss_review(number, review)?;
    set_policy(namespace, json!({"freeze": false}))?;
    let workspace = wait_message(namespace, "the Git host did not confirm them")?;
    assert_eq!(workspace["status"]["lastAppliedPlan"], applied);
    assert_eq!(workspace["status"]["state"]["resourceCount"], 3);
    Ok(())
}

/// Waits until a review would be later than the report of the preview, and returns the preview's digest.
fn wait_published(fixture: &Fixture<StandIn>, number: u64, head: &str) -> Result<String> {
    let status = fixture.wait_request(number, "the preview is reported", |status| {
        status["headCommit"] == head && entry(status, APP)["plan"]["publishedAt"].is_string()
    })?;
    let plan = &entry(&status, APP)["plan"];
    let published: Timestamp = text(&plan["publishedAt"]).parse()?;
    // GitHub reports whole seconds.
    eventually("the next second has begun", || {
        Ok(Timestamp::now().as_second() > published.as_second())
    })?;
    Ok(text(&plan["digest"]).to_owned())
}

/// Creates or replaces a PlanPolicy that covers only this namespace.
fn set_policy(namespace: &Namespace, mut spec: Value) -> Result<()> {
    let name = &namespace.name;
    spec["namespaceSelector"] = json!({"matchLabels": {"kubernetes.io/metadata.name": name}});
    let policy = json!({
        "apiVersion": "ashlar.dev/v1alpha1", "kind": "PlanPolicy", "metadata": {"name": name}, "spec": spec,
    });
    namespace.apply(&policy.to_string())
}
