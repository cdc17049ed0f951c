//! The endpoints of GitLab.

mod wire;

use ashlar_api::HostReview;
use http::Method;
use jiff::Timestamp;
use serde_json::json;

use crate::{
    action::Action,
    error::Result,
    location::encode,
    model::{CommitStatus, Request, StatusState, whole_seconds},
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

pub(crate) async fn merge_base(session: &Session, action: &Action, request: &Request) -> Result<String> {
    // A tag with the same name would take precedence over the branch.
    let target = format!("refs/heads/{}", request.target_branch);
    let path = merge_base_path(&target, &request.head_commit);
    let base: wire::Commit = session.get(action, &path).await?.json()?;
    action.commit(&base.id)
}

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

pub(crate) async fn set_status(
    session: &Session,
    action: &Action,
    commit: &str,
    status: &CommitStatus,
) -> Result<Timestamp> {
    let state = match status.state {
        StatusState::Pending => "pending",
        StatusState::Success => "success",
        StatusState::Failure => "failed",
    };
    let description = status.short_description(DESCRIPTION_CHARACTERS);
    let mut body = json!({"state": state, "name": status.context, "description": description});
    if let Some(url) = &status.target_url
        && url.len() <= MAX_TARGET_URL_BYTES
    {
        body["target_url"] = url.as_str().into();
    }
    let path = format!("/statuses/{commit}");
    let mut reply = session.write(action, Method::POST, &path, &body).await?;
    // A status belongs to a pipeline, which needs a ref. GitLab finds none for a fork's commit, but accepts any name.
    if reply.is_error(404, "References for commit") {
        body["ref"] = commit.into();
        reply = session.write(action, Method::POST, &path, &body).await?;
    }
    // A pending status cannot be set to pending again, so it retains its earlier description.
    let unchanged = format!("from :{state}");
    if reply.is_error(400, "Cannot transition status")
        && (status.state == StatusState::Pending || reply.is_error(400, &unchanged))
    {
        return Ok(reply.host_time());
    }
    // `created_at` can be the time of the preceding pending state.
    let updated: wire::Status = reply.json()?;
    Ok(updated
        .finished_at
        .map_or_else(|| reply.host_time(), whole_seconds))
}

pub(crate) async fn status(
    session: &Session,
    action: &Action,
    commit: &str,
    context: &str,
) -> Result<Option<StatusState>> {
    let path = format!("/repository/commits/{commit}/statuses?name={}", encode(context));
    let statuses: Vec<wire::Status> = session.list(action, &session.with_page_size(&path)).await?;
    // Each pipeline of the commit can have a status with this name.
    let latest = statuses.iter().max_by_key(|status| status.id);
    Ok(latest.and_then(|status| StatusState::parse(&status.status)))
}

fn merge_base_path(first: &str, second: &str) -> String {
    format!(
        "/repository/merge_base?refs%5B%5D={}&refs%5B%5D={}",
        encode(first),
        encode(second)
    )
}
