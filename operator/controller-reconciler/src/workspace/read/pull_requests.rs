//! Reads what the gate needs to know about pull requests. Only the confirmation of an apply asks the Git host.

use std::time::Duration;

use ashlar_api::{ApprovalDecision, PullRequestState, Repository, RunReviews, Workspace};
use ashlar_controller_model::workspace_ref::WorkspaceRef;
use ashlar_policy::Review;
use kube::{Api, Client, ResourceExt};

use crate::{
    cluster::{identity::Identity, index::ObjectKey, pull_requests},
    policy::pull_requests::{MergedRequests, rejected_previews},
    workspace::context::Context,
};

/// The apply holds the state lock meanwhile.
const HOST_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads the merged PullRequests, if they can matter, and disqualifies the approvals that await a merge.
pub(crate) async fn read(
    context: &Context,
    client: &Client,
    workspace: &Workspace,
    reviews: &mut [Review],
) -> Result<MergedRequests, String> {
    let mut merged = MergedRequests {
        workspace: workspace.name_any(),
        ..MergedRequests::default()
    };
    if workspace.spec.approval.pull_request_reviews.is_some()
        || reviews.iter().any(|review| review.spec.pull_request.is_some())
    {
        let reference = WorkspaceRef::of(workspace);
        let key = pull_requests::watch_key(&reference.namespace);
        context.index.add(&reference.namespace, &reference.name, key);
        let rejections = reviews
            .iter()
            .filter(|review| review.spec.decision == ApprovalDecision::Reject);
        let names = Vec::from_iter(rejections.flat_map(|review| &review.spec.pull_request));
        let mut objects =
            pull_requests::read(client, &reference, &names, &context.pull_request_keys()).await?;
        merged.rejected = rejected_previews(&objects, &reference.name, reviews);
        objects.retain(|object| {
            (object.status.as_ref()).is_some_and(|status| status.state == PullRequestState::Merged)
        });
        merged.objects = objects;
        merged.require_merge(reviews);
    }
    Ok(merged)
}

/// The name in `spec.pullRequests.repositoryRef`, if that Repository is known not to exist.
pub(crate) async fn missing_repository(context: &Context, workspace: &Workspace) -> Option<String> {
    let name = &workspace.spec.pull_requests.as_ref()?.repository_ref.name;
    let namespace = workspace.namespace()?;
    let key = ObjectKey::new("Repository", &namespace, name);
    context.index.add(&namespace, &workspace.name_any(), key);
    let api = Api::<Identity<Repository>>::namespaced(context.cached_client.clone(), &namespace);
    matches!(api.get_opt(name).await, Ok(None)).then(|| name.clone())
}

/// Replaces the recorded reviews with the host's current ones. If the host does not answer, none remain.
pub(crate) async fn read_again(context: &Context, merged: &mut MergedRequests, counted: &RunReviews) {
    for object in &mut merged.objects {
        let reader = context.options.review_reader.as_ref();
        let Some(reader) = reader.filter(|_| object.name_any() == counted.pull_request) else {
            continue;
        };
        let reviews = tokio::time::timeout(HOST_TIMEOUT, reader.read(object)).await;
        let reviews = reviews.unwrap_or_else(|_| Err("The Git host did not answer in time.".to_owned()));
        if let Err(error) = &reviews {
            tracing::warn!(error, "failed to confirm the reviews of a pull request");
        }
        if let Some(status) = &mut object.status {
            status.reviews = reviews.unwrap_or_default();
        }
    }
}
