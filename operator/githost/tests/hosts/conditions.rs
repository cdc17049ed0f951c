//! The client with long listings, ETags, rate limits and outages, on both stand-ins.

use std::time::Duration;

use anyhow::{Context, Result};
use ashlar_githost::{CommitStatus, HostError, HostErrorKind, StatusState};
use ashlar_testkit::git_hosts::{
    BOT, DEFAULT_BRANCH, GitHost, Limits, NewPullRequest, Outage, Provider, Quota, StandIn,
};

use crate::{CONTEXT, MARKER, connect, open, with_stand_in};

const LONG: Duration = Duration::from_secs(600);

/// Defines a test for each stand-in.
macro_rules! on_both {
    ($($check:ident),* $(,)?) => {$(
        mod $check {
            use super::{Provider, Result, with_stand_in};

            #[tokio::test]
            async fn github() -> Result<()> {
                with_stand_in(Provider::GitHub, super::$check).await
            }

            #[tokio::test]
            async fn gitlab() -> Result<()> {
                with_stand_in(Provider::GitLab, super::$check).await
            }
        }
    )*};
}

on_both!(
    every_page_of_requests_is_read,
    every_page_of_comments_is_read,
    an_idle_poll_is_one_conditional_request,
    retry_after_is_honoured,
    an_exhausted_quota_pauses_requests,
    the_limit_on_writes_pauses_requests,
    an_outage_is_temporary,
    a_lost_response_is_not_repeated,
);

/// The status codes of the API requests after the first `skipped`. A request without a response has 0.
fn statuses(host: &StandIn, skipped: usize) -> Result<Vec<u16>> {
    let requests = host.api_requests()?;
    Ok(requests[skipped..]
        .iter()
        .map(|request| request.status.unwrap_or_default())
        .collect())
}

fn limit_status(host: &StandIn) -> u16 {
    if host.provider() == Provider::GitHub {
        403
    } else {
        429
    }
}

fn set_limits(host: &StandIn, requests: u32, writes: u32) {
    let quota = |count| Quota { count, period: LONG };
    host.set_limits(Limits {
        requests: quota(requests),
        writes: vec![quota(writes)],
    });
}

fn unavailable<T>(result: Result<T, HostError>) -> Result<HostError> {
    let error = result.err().context("the operation succeeded")?;
    assert_eq!(error.kind, HostErrorKind::Unavailable, "{error}");
    Ok(error)
}

/// The hosts' times are in whole seconds, so the delay can be slightly longer than the limit.
fn assert_paused<T>(result: Result<T, HostError>) -> Result<()> {
    let delay = unavailable(result)?
        .retry_after
        .context("the error has no delay")?;
    assert!(
        (LONG / 2..LONG + Duration::from_secs(3)).contains(&delay),
        "{delay:?}"
    );
    Ok(())
}

async fn every_page_of_requests_is_read(host: &StandIn) -> Result<()> {
    for index in 0..230 {
        let branch = format!("change-{index}");
        host.commit(&branch, DEFAULT_BRANCH, &[])?;
        host.open_pull_request(&NewPullRequest::new(&branch))?;
    }
    let client = connect(host)?;
    for _ in 0..2 {
        let requests = client.open_requests().await?;
        assert!(requests.iter().map(|request| request.number).eq(1..=230));
    }
    assert_eq!(statuses(host, 0)?, [200, 200, 200, 304, 304, 304]);
    Ok(())
}

async fn every_page_of_comments_is_read(host: &StandIn) -> Result<()> {
    let (pull, client) = (open(host, "change")?, connect(host)?);
    // The first page is full, and remains unchanged when the second is added.
    for count in [100, 19] {
        for _ in 0..count {
            host.add_comment(pull.id, "bob", MARKER)?;
        }
        assert!(client.find_comment(pull.number, MARKER).await?.is_none());
    }
    let own = i64::try_from(host.add_comment(pull.id, BOT, MARKER)?)?;
    let found = client.find_comment(pull.number, MARKER).await?;
    assert_eq!(found.map(|comment| comment.id), Some(own));
    Ok(())
}

async fn an_idle_poll_is_one_conditional_request(host: &StandIn) -> Result<()> {
    for index in 0..20 {
        open(host, &format!("change-{index}"))?;
    }
    if host.provider() == Provider::GitHub {
        // Only the two responses with a body count.
        set_limits(host, 2, 0);
    }
    let client = connect(host)?;
    for _ in 0..4 {
        assert_eq!(client.open_requests().await?.len(), 20);
    }
    let head = host.commit("change-0", DEFAULT_BRANCH, &[])?;
    assert_eq!(client.open_requests().await?[0].head_commit, head);
    assert_eq!(statuses(host, 0)?, [200, 304, 304, 304, 200]);
    Ok(())
}

async fn retry_after_is_honoured(host: &StandIn) -> Result<()> {
    let client = connect(host)?;
    host.force_rate_limit(LONG);
    assert_paused(client.open_requests().await)?;
    assert_paused(client.default_branch().await)?;
    assert_eq!(statuses(host, 0)?, [limit_status(host)]);

    let client = connect(host)?;
    host.force_rate_limit(Duration::from_secs(2));
    // On a busy machine, the limit can end before the request.
    if let Err(error) = client.open_requests().await {
        tokio::time::sleep(error.retry_after.context("the error has no delay")?).await;
    }
    client.open_requests().await?;
    Ok(())
}

async fn an_exhausted_quota_pauses_requests(host: &StandIn) -> Result<()> {
    set_limits(host, 2, 0);
    let client = connect(host)?;
    client.default_branch().await?;
    client.open_requests().await?;
    assert_paused(client.request(1).await)?;
    assert_eq!(statuses(host, 0)?, [200, 200]);

    assert_paused(connect(host)?.request(1).await)?;
    assert_eq!(statuses(host, 2)?, [limit_status(host)]);
    Ok(())
}

async fn the_limit_on_writes_pauses_requests(host: &StandIn) -> Result<()> {
    set_limits(host, 100, 1);
    let (pull, client) = (open(host, "change")?, connect(host)?);
    client.create_comment(pull.number, "First").await?;
    for _ in 0..2 {
        assert_paused(client.create_comment(pull.number, "Second").await)?;
    }
    assert_eq!(statuses(host, 0)?, [201, limit_status(host)]);
    assert_eq!(host.comments(pull.id)?.len(), 1);
    Ok(())
}

async fn an_outage_is_temporary(host: &StandIn) -> Result<()> {
    let (pull, client) = (open(host, "change")?, connect(host)?);
    client.open_requests().await?;

    // Neither a cached listing nor a missing request may be reported.
    host.set_api_outage(Some(Outage::Unavailable));
    unavailable(client.open_requests().await)?;
    unavailable(client.request(pull.number).await)?;
    assert_eq!(statuses(host, 1)?, [503, 503]);

    host.set_api_outage(Some(Outage::Hanging));
    let hanging = tokio::time::timeout(Duration::from_millis(300), client.open_requests());
    assert!(hanging.await.is_err());

    host.set_api_outage(None);
    assert_eq!(client.open_requests().await?.len(), 1);
    Ok(())
}

async fn a_lost_response_is_not_repeated(host: &StandIn) -> Result<()> {
    let (pull, client) = (open(host, "change")?, connect(host)?);
    host.set_api_outage(Some(Outage::LostResponse));
    unavailable(client.create_comment(pull.number, MARKER).await)?;
    assert_eq!(statuses(host, 0)?, [0]);
    assert_eq!(host.comments(pull.id)?.len(), 1);
    assert!(client.find_comment(pull.number, MARKER).await?.is_some());
    Ok(())
}

#[tokio::test]
async fn merge_queue_entries_are_listed_and_accept_statuses() -> Result<()> {
    with_stand_in(Provider::GitHub, async |host| {
        let (pull, client) = (open(host, "change")?, connect(host)?);
        assert!(client.queued_commits().await?.is_empty());
        let commit = host.enter_merge_queue(pull.id)?;
        assert_eq!(client.queued_commits().await?, [(pull.number, commit.clone())]);
        client
            .set_status(
                &commit,
                &CommitStatus::new(CONTEXT, StatusState::Success, "Passed"),
            )
            .await?;
        assert_eq!(client.status(&commit, CONTEXT).await?, Some(StatusState::Success));
        host.leave_merge_queue(pull.id)?;
        assert!(client.queued_commits().await?.is_empty());
        Ok(())
    })
    .await
}
