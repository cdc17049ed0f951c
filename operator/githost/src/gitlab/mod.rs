//! The endpoints of GitLab.
//!
//! Each function takes an `Action`, which describes the operation for error messages. A `Request` is a merge request.

mod wire;

use std::collections::BTreeMap;

use ashlar_api::HostReview;
use http::Method;
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::{
    action::Action,
    error::Result,
    location::encode,
    model::{CommitStatus, Request, StatusState, StatusTarget, whole_seconds},
    session::Session,
};

const DESCRIPTION_CHARACTERS: usize = 255;
const MAX_TARGET_URL_BYTES: usize = 255;

pub(crate) async fn open_requests(session: &Session, action: &Action) -> Result<Vec<Request>> {
    let path = session.with_page_size("/merge_requests?state=opened");
    let requests: Vec<wire::MergeRequest> = session.list(action, &path).await?;
    requests
        .into_iter()
        .filter(wire::MergeRequest::has_head)
        .map(|request| request.decode(action))
        .collect()
}

pub(crate) async fn request(session: &Session, action: &Action, number: i64) -> Result<Option<Request>> {
    let path = format!("/merge_requests/{number}");
    let request: Option<wire::MergeRequest> = session.get(action, &path).await?.optional()?;
    request.map(|request| request.decode(action)).transpose()
}

/// One page of the merged requests into `branch`, and whether another may follow.
pub(crate) async fn merged_requests(
    session: &Session,
    action: &Action,
    branch: &str,
    page: usize,
) -> Result<(Vec<Request>, bool)> {
    let path = format!(
        "/merge_requests?state=merged&order_by=updated_at&target_branch={}",
        encode(branch)
    );
    let (requests, has_more) = session.page::<wire::MergeRequest>(action, &path, page).await?;

    let requests = requests.into_iter().filter(wire::MergeRequest::has_head);
    let requests = requests.map(|request| request.decode(action));
    Ok((requests.collect::<Result<_>>()?, has_more))
}

pub(crate) async fn reopened_at(
    session: &Session,
    action: &Action,
    number: i64,
) -> Result<Option<Timestamp>> {
    let path = session.with_page_size(&format!("/merge_requests/{number}/resource_state_events"));
    let events: Vec<wire::StateEvent> = session.list(action, &path).await?;
    let reopenings = events.iter().filter(|event| event.state == "reopened");
    Ok(reopenings.map(|event| whole_seconds(event.created_at)).max())
}

/// Finds the commit and the pipeline in which a status must be posted to block the merge.
pub(crate) async fn status_target(
    session: &Session,
    action: &Action,
    number: i64,
    head: &str,
) -> Result<StatusTarget> {
    let path = format!("/merge_requests/{number}");
    let gate: wire::Gate = session.get(action, &path).await?.json()?;
    Ok(gate.target(head))
}

/// The newest commits of a revision or a range, or the newest ones that changed `file`.
pub(crate) async fn commits(
    session: &Session,
    action: &Action,
    revision: &str,
    file: Option<&str>,
    limit: usize,
) -> Result<Vec<String>> {
    let mut path = format!(
        "/repository/commits?ref_name={}&per_page={limit}",
        encode(revision)
    );
    if let Some(file) = file {
        path.push_str(&format!("&path={}", encode(file)));
    }

    let commits: Option<Vec<wire::Commit>> = session.get(action, &path).await?.optional()?;
    commits
        .iter()
        .flatten()
        .map(|commit| action.commit(&commit.id))
        .collect()
}

/// The old and new paths of a request's files, or `None` if they exceed `max_pages`.
pub(crate) async fn changed_paths(
    session: &Session,
    action: &Action,
    number: i64,
    max_pages: usize,
) -> Result<Option<Vec<String>>> {
    let path = session.with_page_size(&format!("/merge_requests/{number}/diffs"));
    let items_of = |page: Vec<wire::Diff>| page;
    let Some(diffs) = session.list_up_to(action, &path, items_of, max_pages).await? else {
        return Ok(None);
    };

    let paths = diffs.into_iter().flat_map(|diff| [diff.old_path, diff.new_path]);
    Ok(Some(paths.collect()))
}

/// The ID of a file's content at `commit`, or `None` if it does not exist there.
pub(crate) async fn blob(
    session: &Session,
    action: &Action,
    commit: &str,
    file: &str,
) -> Result<Option<String>> {
    let path = format!("/repository/files/{}?ref={commit}", encode(file));
    let file: Option<wire::File> = session.get(action, &path).await?.optional()?;
    Ok(file.map(|file| file.blob_id))
}

/// Returns `None` if the histories are unrelated.
pub(crate) async fn merge_base(
    session: &Session,
    action: &Action,
    request: &Request,
) -> Result<Option<String>> {
    // A tag with the same name would take precedence over the branch.
    let target = format!("refs/heads/{}", request.target_branch);
    let path = merge_base_path(&target, &request.head_commit);
    let reply = session.get(action, &path).await?;
    if reply.is_error(404, "Merge Base Not Found") {
        return Ok(None);
    }
    let base: wire::Commit = reply.json()?;
    action.commit(&base.id).map(Some)
}

/// Whether `commit` is `revision` or one of its ancestors, in which case it is their merge base.
pub(crate) async fn contains(
    session: &Session,
    action: &Action,
    revision: &str,
    commit: &str,
) -> Result<bool> {
    let reply = session.get(action, &merge_base_path(revision, commit)).await?;
    if reply.is_error(400, "Could not find ref") {
        return Ok(false);
    }
    // GitLab returns 404 for unrelated histories.
    let base: Option<wire::Commit> = reply.optional()?;
    Ok(base.is_some_and(|base| base.id == commit))
}

pub(crate) async fn reviews(session: &Session, action: &Action, number: i64) -> Result<Vec<HostReview>> {
    let path = format!("/merge_requests/{number}/approvals");
    let approvals: wire::Approvals = session.get(action, &path).await?.json()?;
    let path = session.with_page_size(&format!("/merge_requests/{number}/reviewers"));
    let reviewers = session.list(action, &path).await?;
    Ok(wire::decisions(approvals, reviewers))
}

/// The body of a request that sets a status.
fn status_body(target: &StatusTarget, status: &CommitStatus, state: &str) -> Value {
    let description = status.short_description(DESCRIPTION_CHARACTERS);
    let mut body = json!({"state": state, "name": status.context, "description": description});
    if let Some(url) = &status.target_url
        && url.len() <= MAX_TARGET_URL_BYTES
    {
        body["target_url"] = url.as_str().into();
    }
    if let Some(reference) = &target.reference {
        body["ref"] = reference.as_str().into();
    }
    if let Some(pipeline) = target.pipeline {
        body["pipeline_id"] = pipeline.into();
    }

    body
}

/// Posts a commit status, and returns its time by the host's clock.
pub(crate) async fn set_status(
    session: &Session,
    action: &Action,
    target: &StatusTarget,
    status: &CommitStatus,
) -> Result<Timestamp> {
    let state = match status.state {
        StatusState::Pending => "pending",
        StatusState::Success => "success",
        StatusState::Failure => "failed",
    };
    let mut body = status_body(target, status, state);

    let commit = target.commit.as_str();
    let path = format!("/statuses/{commit}");
    let mut reply = session.write(action, Method::POST, &path, &body).await?;
    // A status belongs to a pipeline, which needs a ref. GitLab finds no ref for a fork's commit, but accepts any name
    // as one, so the second attempt passes the commit ID.
    if reply.is_error(404, "References for commit") {
        body["ref"] = commit.into();
        reply = session.write(action, Method::POST, &path, &body).await?;
    }

    // GitLab rejects setting a status to the state that it already has. That counts as success, although the status retains
    // its earlier description.
    let is_same_state =
        status.state == StatusState::Pending || reply.is_error(400, &format!("from :{state}"));
    if reply.is_error(400, "Cannot transition status") && is_same_state {
        return Ok(reply.host_time());
    }

    // `created_at` is not used, because it can be the time of the preceding pending state.
    let updated: wire::Status = reply.json()?;
    Ok(updated
        .finished_at
        .map_or_else(|| reply.host_time(), whole_seconds))
}

pub(crate) async fn statuses(
    session: &Session,
    action: &Action,
    target: &StatusTarget,
    prefix: &str,
) -> Result<BTreeMap<String, Option<StatusState>>> {
    let mut path = format!("/repository/commits/{}/statuses", target.commit);
    if let Some(reference) = &target.reference {
        path.push_str(&format!("?ref={}", encode(reference)));
    }
    let mut statuses: Vec<wire::Status> = session.list(action, &session.with_page_size(&path)).await?;

    statuses.retain(|status| {
        let pipelines = status.pipeline_id.zip(target.pipeline);
        status.name.starts_with(prefix) && pipelines.is_none_or(|(found, wanted)| found == wanted)
    });

    // Each pipeline of the commit can have a status with the same name. The newest one counts.
    statuses.sort_by_key(|status| status.id);
    let mut states = BTreeMap::new();
    for status in statuses {
        states.insert(status.name, StatusState::parse(&status.status));
    }
    Ok(states)
}

fn merge_base_path(first: &str, second: &str) -> String {
    format!(
        "/repository/merge_base?refs%5B%5D={}&refs%5B%5D={}",
        encode(first),
        encode(second)
    )
}
