//! Accepts or rejects a PlanRequest.

use ashlar_api::{PULL_REQUEST_LABEL, PlanRequest, Repository, Workspace};
use kube::{Resource, ResourceExt, api::ListParams, core::NamespaceResourceScope};

use crate::task::Task;

/// How many requests a namespace can have. Those with a report remain until their pull request ends, so they have their own
/// limit.
const MAX_REQUESTS: usize = 50;
const MAX_REPORTS: usize = 500;

/// Why the request is rejected, or `None` if it is accepted.
pub(super) async fn rejection(task: &Task, request: &PlanRequest) -> kube::Result<Option<String>> {
    let has_report = request.spec.report.is_some();
    if has_report != request.labels().contains_key(PULL_REQUEST_LABEL) {
        return Ok(Some(format!(
            "A request must have the label {PULL_REQUEST_LABEL} if it has a report, and only then."
        )));
    }

    let (selector, limit) = match has_report {
        true => (PULL_REQUEST_LABEL.to_owned(), MAX_REPORTS),
        false => (format!("!{PULL_REQUEST_LABEL}"), MAX_REQUESTS),
    };
    let params = ListParams::default().labels(&selector);
    let others = task.api::<PlanRequest>().list_metadata(&params).await?.items;
    let position = (request.creation_timestamp(), request.name_any());
    let earlier = others
        .iter()
        .filter(|other| (other.creation_timestamp(), other.name_any()) < position);
    if earlier.count() >= limit {
        return Ok(Some(format!(
            "The namespace already has {limit} such PlanRequests. Wait for them, or delete those that nobody needs."
        )));
    }

    let context = task.context();
    context.plan_requests.auth_error(&context.client, request).await
}

/// Whether another operator serves the request, because its Repository or its Workspace is in another shard.
pub(super) async fn is_for_other_shard(task: &Task, request: &PlanRequest) -> kube::Result<bool> {
    match (&request.spec.report, &request.spec.workspace) {
        (Some(report), _) => is_in_other_shard::<Repository>(task, &report.repository).await,
        (None, Some(name)) => is_in_other_shard::<Workspace>(task, name).await,
        (None, None) => Ok(false),
    }
}

/// False for an object that does not exist.
async fn is_in_other_shard<K>(task: &Task, name: &str) -> kube::Result<bool>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
        + Clone
        + std::fmt::Debug
        + serde::de::DeserializeOwned,
{
    let Some(selector) = &task.services.label_selector else {
        return Ok(false);
    };

    let api = task.api::<K>();
    let params = ListParams::default()
        .labels(selector)
        .fields(&format!("metadata.name={name}"));
    let is_own = !api.list_metadata(&params).await?.items.is_empty();
    Ok(!is_own && api.get_metadata_opt(name).await?.is_some())
}
