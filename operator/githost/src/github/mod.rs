//! The endpoints of GitHub, and of Gitea, which shares most of them.
//!
//! In function names, a *request* is a pull request. `action` describes the operation for error messages.

pub(crate) mod gitea;
mod wire;

use std::collections::BTreeMap;

use ashlar_api::{GitProvider, HostReview};
use http::Method;
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    action::Action,
    error::Result,
    location::encode,
    model::{CommitStatus, Request, StatusState, whole_seconds},
    session::{Reply, Session},
};

/// GitHub's limit on the description of a commit status. Gitea has none.
const DESCRIPTION_CHARACTERS: usize = 140;
/// The message with which GitHub reports unrelated histories. The status alone does not identify that case, because a
/// missing commit and missing access also return 404.
const UNRELATED: &str = "No common ancestor";

pub(crate) async fn open_requests(session: &Session, action: &Action) -> Result<Vec<Request>> {
    let path = session.with_page_size("/pulls?state=open");
    let pulls: Vec<wire::Pull> = session.list(action, &path).await?;
    pulls
        .into_iter()
        .filter(wire::Pull::has_head)
        .map(|pull| pull.decode(session.provider, action))
        .collect()
}

pub(crate) async fn request(session: &Session, action: &Action, number: i64) -> Result<Option<Request>> {
    let pull: Option<wire::Pull> = session
        .get(action, &format!("/pulls/{number}"))
        .await?
        .optional()?;
    pull.map(|pull| pull.decode(session.provider, action)).transpose()
}

/// One page of the closed pull requests into `branch`, and whether another page may follow. The page includes unmerged
/// pull requests, because the API has no filter for them.
pub(crate) async fn closed_requests(
    session: &Session,
    action: &Action,
    branch: &str,
    page: usize,
) -> Result<(Vec<Request>, bool)> {
    let query = match session.provider {
        GitProvider::Gitea => "sort=recentupdate&base_branch",
        _ => "sort=updated&direction=desc&base",
    };
    let path = format!("/pulls?state=closed&{query}={}", encode(branch));
    let (pulls, has_more) = session.page::<wire::Pull>(action, &path, page).await?;

    let pulls = pulls.into_iter().filter(wire::Pull::has_head);
    let requests = pulls.map(|pull| pull.decode(session.provider, action));
    Ok((requests.collect::<Result<_>>()?, has_more))
}

pub(crate) async fn reopened_at(
    session: &Session,
    action: &Action,
    number: i64,
) -> Result<Option<Timestamp>> {
    let path = session.with_page_size(&format!("/issues/{number}/events"));
    let events: Vec<wire::Event> = session.list(action, &path).await?;
    Ok(wire::last_reopening(events))
}

/// Returns `None` if the histories are unrelated.
pub(crate) async fn merge_base(
    session: &Session,
    action: &Action,
    request: &Request,
) -> Result<Option<String>> {
    let reply = compare(session, action, &request.target_branch, &request.head_commit).await?;
    if reply.is_error(404, UNRELATED) {
        return Ok(None);
    }
    let comparison: wire::Comparison = reply.json()?;
    action.commit(&comparison.merge_base_commit.sha).map(Some)
}

/// How many commits `revision` has after `commit`, or `None` if it does not contain that commit.
pub(crate) async fn distance(
    session: &Session,
    action: &Action,
    revision: &str,
    commit: &str,
) -> Result<Option<usize>> {
    let comparison: Option<wire::Comparison> =
        compare(session, action, commit, revision).await?.optional()?;
    let contained =
        comparison.filter(|comparison| matches!(comparison.status.as_str(), "ahead" | "identical"));
    Ok(contained.map(|comparison| comparison.ahead_by))
}

/// The newest commit in the history of `revision`. If `file` is given, only the commits that changed it count.
pub(crate) async fn latest_commit(
    session: &Session,
    action: &Action,
    revision: &str,
    file: Option<&str>,
) -> Result<Option<String>> {
    let mut path = match session.provider {
        GitProvider::Gitea => gitea::history_path(revision, 1),
        _ => format!("/commits?sha={}&per_page=1", encode(revision)),
    };
    if let Some(file) = file {
        path.push_str(&format!("&path={}", encode(file)));
    }

    let commits: Option<Vec<wire::Commit>> = session.get(action, &path).await?.optional()?;
    let latest = commits.into_iter().flatten().next();
    latest.map(|commit| action.commit(&commit.sha)).transpose()
}

/// The old and new paths of a request's files, or `None` if they exceed `max_pages`.
pub(crate) async fn changed_paths(
    session: &Session,
    action: &Action,
    number: i64,
    max_pages: usize,
) -> Result<Option<Vec<String>>> {
    let path = session.with_page_size(&format!("/pulls/{number}/files"));
    // Gitea returns null instead of an empty array.
    let items_of = |page: Option<Vec<wire::ChangedFile>>| page.unwrap_or_default();
    let Some(files) = session.list_up_to(action, &path, items_of, max_pages).await? else {
        return Ok(None);
    };

    let paths = files
        .into_iter()
        .flat_map(|file| [Some(file.filename), file.previous_filename]);
    Ok(Some(paths.flatten().collect()))
}

/// The ID of a file's content at `commit`, or `None` if it is not a file there.
pub(crate) async fn blob(
    session: &Session,
    action: &Action,
    commit: &str,
    file: &str,
) -> Result<Option<String>> {
    let segments: Vec<String> = file.split('/').map(encode).collect();
    let path = format!("/contents/{}?ref={commit}", segments.join("/"));
    // For a directory, the response is an array, which has no `sha`.
    let entry: Option<Value> = session.get(action, &path).await?.optional()?;
    Ok(entry.and_then(|entry| entry["sha"].as_str().map(str::to_owned)))
}

pub(crate) async fn reviews(session: &Session, action: &Action, number: i64) -> Result<Vec<HostReview>> {
    let path = session.with_page_size(&format!("/pulls/{number}/reviews"));
    session.list(action, &path).await.map(wire::latest_reviews)
}

pub(crate) async fn set_status(
    session: &Session,
    action: &Action,
    commit: &str,
    status: &CommitStatus,
) -> Result<Timestamp> {
    let state = match status.state {
        StatusState::Pending => "pending",
        StatusState::Success => "success",
        StatusState::Failure => "failure",
    };
    let description = status.short_description(DESCRIPTION_CHARACTERS);
    let mut body = json!({"state": state, "context": status.context, "description": description});
    if let Some(url) = &status.target_url {
        body["target_url"] = url.as_str().into();
    }

    let reply = session
        .write(action, Method::POST, &format!("/statuses/{commit}"), &body)
        .await?;
    let created: wire::CreatedStatus = reply.json()?;
    Ok(whole_seconds(created.created_at))
}

pub(crate) async fn statuses(
    session: &Session,
    action: &Action,
    commit: &str,
    prefix: &str,
) -> Result<BTreeMap<String, Option<StatusState>>> {
    let path = session.with_page_size(&format!("/commits/{commit}/status"));
    let statuses = session
        .list_with(action, &path, wire::CombinedStatus::into_statuses)
        .await?;
    Ok(wire::states(&statuses, session.provider, prefix))
}

/// The pull requests in GitHub's merge queues: the number of each, and the commit of its queue branch.
pub(crate) async fn queued_commits(session: &Session, action: &Action) -> Result<Vec<(i64, String)>> {
    let references: Vec<wire::Reference> = session
        .list(action, "/git/matching-refs/heads/gh-readonly-queue")
        .await?;

    let mut queued = Vec::new();
    for reference in &references {
        if let Some(number) = wire::queued_number(&reference.name) {
            queued.push((number, action.commit(&reference.object.sha)?));
        }
    }
    Ok(queued)
}

/// Compares two revisions. The first page of a comparison has the patch of every file, which GitHub can fail to
/// compute. This function therefore requests the second page, and reads the first only if the host does not serve the
/// second.
async fn compare<'a>(session: &Session, action: &'a Action, base: &str, head: &str) -> Result<Reply<'a>> {
    let path = format!("/compare/{}...{}?per_page=1", encode(base), encode(head));
    let reply = session.get(action, &format!("{path}&page=2")).await?;
    if matches!(reply.status(), 404 | 422) && !reply.is_error(404, UNRELATED) {
        return session.get(action, &path).await;
    }
    Ok(reply)
}
