//! The endpoints of GitHub, and of Gitea, which shares most of them.

pub(crate) mod gitea;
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

/// GitHub's limit. Gitea has none.
const DESCRIPTION_CHARACTERS: usize = 140;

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

pub(crate) async fn merge_base(session: &Session, action: &Action, request: &Request) -> Result<String> {
    let path = comparison_path(&request.target_branch, &request.head_commit);
    let comparison: wire::Comparison = session.get(action, &path).await?.json()?;
    action.commit(&comparison.merge_base_commit.sha)
}

pub(crate) async fn contains(
    session: &Session,
    action: &Action,
    revision: &str,
    commit: &str,
) -> Result<bool> {
    let path = comparison_path(commit, revision);
    // GitHub also returns 404 for unrelated histories.
    let comparison: Option<wire::Comparison> = session.get(action, &path).await?.optional()?;
    Ok(comparison.is_some_and(|comparison| matches!(comparison.status.as_str(), "ahead" | "identical")))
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

pub(crate) async fn status(
    session: &Session,
    action: &Action,
    commit: &str,
    context: &str,
) -> Result<Option<StatusState>> {
    let path = session.with_page_size(&format!("/commits/{commit}/status"));
    let statuses = session
        .list_with(action, &path, wire::CombinedStatus::into_statuses)
        .await?;
    Ok(wire::state_of(&statuses, session.provider, context))
}

pub(crate) async fn queued_commits(session: &Session, action: &Action) -> Result<Vec<(i64, String)>> {
    let references: Vec<wire::Reference> = session
        .list(action, "/git/matching-refs/heads/gh-readonly-queue")
        .await?;
    references
        .iter()
        .filter_map(|reference| Some((wire::queued_number(&reference.name)?, &reference.object.sha)))
        .map(|(number, commit)| action.commit(commit).map(|commit| (number, commit)))
        .collect()
}

/// The commits of the comparison are not needed.
fn comparison_path(base: &str, head: &str) -> String {
    format!("/compare/{}...{}?per_page=1", encode(base), encode(head))
}
