//! Lost responses, rate limits and outages of the host's API, with two replicas and a restart.

use std::time::{Duration, Instant};

use anyhow::Result;
use ashlar_e2e::{Operator, condition, eventually, message, reason};
use ashlar_testkit::git_hosts::{DEFAULT_BRANCH, GitHost, Outage, StandIn, StatusState};
use serde_json::{Value, json};

use super::{
    add_resource, check_requests, create_app, patch_repository, propose_resource, start_gitlab, wait_preview,
};
use crate::{pull_requests::fixture::Fixture, team::APP};

/// Longer than the backoff after the first failures, which would otherwise explain the absence of requests.
const RATE_LIMIT: Duration = Duration::from_secs(10);

/// After a lost response, the operator waits 25 seconds before it searches for the comment. The other failures use that time.
// Guards: guarantee a-pull-requests-report-is-current, guarantee an-outage-blocks-no-reconciliation
#[test]
fn failures_of_the_host_block_no_apply_and_duplicate_no_comment() -> Result<()> {
    let fixture = start_gitlab("host-outage", &[])?;
    create_app(&fixture, json!({}))?;
    let first = lose_the_response_to_a_comment(&fixture)?;
    let comment = fixture.wait_comment(first, &[])?;
    let uid = fixture.list("pullrequests")?[0]["metadata"]["uid"].take();
    no_request_is_sent_during_a_rate_limit(&fixture)?;

    fixture.host.set_api_outage(Some(Outage::Unavailable));
    wait_unavailable(&fixture, "status 503")?;
    let _replica = Operator::start(&fixture.namespace, &["--replica-id", "second"])?;
    let fixture = fixture.restart()?;
    add_resource(&fixture.host, DEFAULT_BRANCH, "direct")?;
    fixture.namespace.request(APP, "fetch")?;
    let workspace = fixture.apply_pending(APP)?;
    assert_eq!(workspace["status"]["state"]["resourceCount"], 2);
    wait_unavailable(&fixture, "status 503")?;
    let requests = fixture.list("pullrequests")?;
    assert_eq!(requests[0]["metadata"]["uid"], uid);
    assert_eq!(requests[0]["status"]["state"], "Open");

    let (second, head) = propose_resource(&fixture.host, "second")?;
    fixture.host.set_api_outage(None);
    fixture.wait_status(&head, StatusState::Success)?;
    fixture.wait_request(first, "the lost comment is found", |status| {
        status["report"]["commentID"] == comment.id
    })?;
    for number in [first, second] {
        fixture.wait_comment(number, &["| `app` | Planned |"])?;
    }
    assert_eq!(comment_responses(&fixture.host)?, [None, Some(201)]);
    check_requests(&fixture.host)
}

/// Returns the number of a pull request that has a comment whose ID the operator does not know.
fn lose_the_response_to_a_comment(fixture: &Fixture<StandIn>) -> Result<u64> {
    // The commit status is posted first, so that the comment is the next write.
    fixture.create_repository(json!({"pullRequests": {"comment": "None"}}))?;
    let (number, head) = propose_resource(&fixture.host, "first")?;
    wait_preview(fixture, number, &head)?;
    fixture.wait_status(&head, StatusState::Success)?;
    assert!(fixture.host.comments(number)?.is_empty());

    fixture.host.set_api_outage(Some(Outage::LostResponse));
    patch_repository(fixture, json!({"pullRequests": {"comment": "Summary"}}))?;
    eventually("a response is lost", || Ok(fixture.host.api_outage().is_none()))?;
    assert_eq!(comment_responses(&fixture.host)?, [None]);
    Ok(number)
}

/// The rate limit is repeated if it ends before the test has seen it in the status.
fn no_request_is_sent_during_a_rate_limit(fixture: &Fixture<StandIn>) -> Result<()> {
    eventually("the Repository reports a rate limit", || {
        let earlier = fixture.host.api_requests()?.len();
        fixture.host.force_rate_limit(RATE_LIMIT);
        let end = Instant::now() + RATE_LIMIT;
        let seen = fixture.wait_repository("the rate limit is reported or has ended", |repository| {
            is_unavailable(repository, "rate limit") || Instant::now() > end
        })?;
        fixture.wait_repository("the requests have resumed", |repository| {
            condition(repository, "Ready").as_deref() == Some("True")
        })?;
        if !is_unavailable(&seen, "rate limit") {
            return Ok(false);
        }
        let mut rejected = fixture.host.api_requests()?.split_off(earlier);
        rejected.retain(|request| request.status == Some(429));
        assert_eq!(rejected.len(), 1, "{rejected:#?}");
        Ok(true)
    })
}

fn is_unavailable(repository: &Value, cause: &str) -> bool {
    condition(repository, "Ready").as_deref() == Some("False")
        && reason(repository, "Ready").as_deref() == Some("HostUnavailable")
        && message(repository, "Ready").contains(cause)
}

fn wait_unavailable(fixture: &Fixture<StandIn>, cause: &str) -> Result<Value> {
    fixture.wait_repository(&format!("the Repository reports {cause:?}"), |repository| {
        is_unavailable(repository, cause)
    })
}

/// The status code of each request to create a comment, or `None` if its response was lost.
fn comment_responses(host: &StandIn) -> Result<Vec<Option<u16>>> {
    let requests = host.api_requests()?.into_iter();
    let creations = requests.filter(|request| request.method == "POST" && request.target.ends_with("/notes"));
    Ok(creations.map(|request| request.status).collect())
}
