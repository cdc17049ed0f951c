//! The previews of one pull request. Its comment and commit status link here.

use ashlar_api::{PreviewPhase, PullRequest, PullRequestStatus, WorkspacePreview};
use askama::Template;
use axum::{Extension, response::Response};

use super::{
    events::Topic,
    layout::{Layout, render},
    state::Target,
    tone::Tone,
};
use crate::{
    auth::Visitor,
    model::{summary::Counts, text},
    problem::Result,
};

#[derive(Template)]
#[template(path = "pull_request.html")]
struct PullRequestPage<'a> {
    layout: Layout,
    target: Target,
    number: i64,
    status: &'a PullRequestStatus,
    affected: Vec<&'a WorkspacePreview>,
    /// The URL of the pull request on the Git host. The host supplies it, so it becomes a link only if it uses HTTP or HTTPS.
    host_url: Option<&'a String>,
}

pub(super) async fn page(Extension(visitor): Extension<Visitor>, target: Target) -> Result<Response> {
    let object = visitor
        .access
        .api::<PullRequest>(&target.namespace)
        .get(&target.name)
        .await?;
    let number = object.spec.number;
    let status = object.status.unwrap_or_default();
    let topic = Topic {
        pull_requests: true,
        ..Topic::of_namespace(&target.namespace)
    };

    let is_web_address = status.url.starts_with("https://") || status.url.starts_with("http://");
    render(PullRequestPage {
        layout: Layout::new(&visitor, "/workspaces", format!("Pull request {number}"), &topic),
        target,
        number,
        status: &status,
        affected: status
            .workspaces
            .iter()
            .filter(|entry| entry.phase != PreviewPhase::Unaffected)
            .collect(),
        host_url: is_web_address.then_some(&status.url),
    })
}
