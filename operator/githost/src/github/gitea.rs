//! The operations in which Gitea differs from GitHub.
//!
//! Gitea's comparison endpoint is not used. It has no merge base, and reports unrelated histories like equal ones.

use ashlar_api::PullRequestState;
use jiff::Timestamp;

use super::wire::{Commit, Event, last_reopening};
use crate::{
    action::Action,
    error::{HostErrorKind, Result},
    location::encode,
    model::Request,
    session::Session,
};

pub(crate) async fn request(session: &Session, action: &Action, number: i64) -> Result<Option<Request>> {
    let Some(mut request) = super::request(session, action, number).await? else {
        return Ok(None);
    };
    // Gitea reports the current commit of the source branch as the head, even if it was pushed after the merge. The pull
    // request's own reference has the head that was merged.
    if request.state == PullRequestState::Merged
        && let Some(head) = resolve(session, action, &format!("refs/pull/{number}/head")).await?
    {
        request.head_commit = action.commit(&head.sha)?;
    }
    Ok(Some(request))
}

/// Reads the pull request again, because Gitea computes the merge base in the background.
pub(crate) async fn merge_base(session: &Session, action: &Action, request: &Request) -> Result<String> {
    let current = super::request(session, action, request.number).await?;
    current
        .filter(|current| current.head_commit == request.head_commit)
        .and_then(|current| current.merge_base)
        .ok_or_else(|| {
            action.error(
                HostErrorKind::Unavailable,
                "The host reports none for this commit. Check that the branches have a common history.",
            )
        })
}

/// Whether `commit` is `revision` or one of its ancestors. That is the case if the commit's history has nothing that the
/// revision's lacks.
pub(crate) async fn contains(
    session: &Session,
    action: &Action,
    revision: &str,
    commit: &str,
) -> Result<bool> {
    // Resolve the revision first. An unknown value of the parameter `not` causes status 500, which would
    // look like an outage.
    let Some(revision) = resolve(session, action, revision).await? else {
        return Ok(false);
    };

    let revision = action.commit(&revision.sha)?;
    let path = format!("{}&not={revision}", history_path(commit, 1));
    let missing: Option<Vec<Commit>> = session.get(action, &path).await?.optional()?;
    Ok(missing.is_some_and(|commits| commits.is_empty()))
}

/// How many commits `revision` has that `commit` lacks, up to `limit`. Both must exist.
pub(crate) async fn count_after(
    session: &Session,
    action: &Action,
    commit: &str,
    revision: &str,
    limit: usize,
) -> Result<usize> {
    let path = format!("{}&not={commit}", history_path(revision, limit));
    let commits: Vec<Commit> = session.get(action, &path).await?.json()?;
    Ok(commits.len())
}

/// When a pull request was last reopened.
///
/// The timeline is read both in pages and as a whole, because neither way is reliable on its own:
///
/// - Pages come without a total. Gitea also removes comments on code after paging, so a page in the middle can be empty
///   and look like the end.
/// - A request without a page number returns the whole timeline, but Gitea does not document that.
pub(crate) async fn reopened_at(
    session: &Session,
    action: &Action,
    number: i64,
) -> Result<Option<Timestamp>> {
    let path = format!("/issues/{number}/timeline");
    // An event is null if Gitea cannot load an object that it refers to.
    let whole: Option<Vec<Option<Event>>> = session.get(action, &path).await?.json()?;
    let paged: Vec<Option<Event>> = session.list_until_empty(action, &path).await?;
    let events = whole.unwrap_or_default().into_iter().chain(paged);
    Ok(last_reopening(events.flatten()))
}

/// The commit that `revision` names, if it exists.
async fn resolve(session: &Session, action: &Action, revision: &str) -> Result<Option<Commit>> {
    let commits: Option<Vec<Commit>> = session
        .get(action, &history_path(revision, 1))
        .await?
        .optional()?;
    Ok(commits.into_iter().flatten().next())
}

/// Lists the newest commits of a history, without the details that are slow to compute.
pub(super) fn history_path(revision: &str, limit: usize) -> String {
    format!(
        "/commits?sha={}&limit={limit}&stat=false&verification=false&files=false",
        encode(revision)
    )
}
