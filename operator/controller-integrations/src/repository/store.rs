//! Reads and writes the PullRequests of a Repository, and the Plans, Runs and PlanApprovals that belong to them.

use std::{collections::BTreeSet, fmt::Debug};

use ashlar_api::{
    ApprovalDecision, PULL_REQUEST_LABEL, Plan, PullRequest, PullRequestSpec, Repository, Run,
    WorkspacePreview,
};
use ashlar_controller_model::{
    kubernetes::field_manager::post_params,
    previews::pull_request::{mac, owner_uid, verified},
};
use ashlar_controller_reconciler::cluster::{
    decisions::approvals::StoredApproval,
    requests::{api_errors::ignore_not_found, custom, identity::Identity},
    watches::index::ObjectKey,
};
use jiff::Timestamp;
use kube::{
    Api, Resource, ResourceExt,
    api::{DeleteParams, ListParams},
};
use serde::de::DeserializeOwned;

use super::model::{memory::Memory, request::TrackedRequest, size_limit};
use crate::task::Task;

/// Updates the PullRequests in `memory`. Lists all of them if they are not loaded yet. Then reads again each one that
/// `changed` names, because another writer may have edited or deleted it.
pub(super) async fn refresh(
    task: &Task,
    memory: &mut Memory,
    changed: &BTreeSet<ObjectKey>,
) -> kube::Result<()> {
    let context = task.context();
    let is_own = |object: &PullRequest| owner_uid(object) == Some(&task.uid);

    if !memory.is_loaded {
        let objects = custom::scan(&context.client, &task.namespace, None, |object| {
            Some(object).filter(is_own)
        })
        .await?;
        let numbered = objects
            .into_iter()
            .map(|object| (object.spec.number, track(task, object)));
        memory.requests = numbered.collect();
        memory.retry_rejected_previews(ashlar_clock::now());
        memory.is_loaded = true;
    }

    let mut gone = Vec::new();
    for (number, request) in &mut memory.requests {
        let name = request.object.name_any();
        if !changed.contains(&ObjectKey::new("PullRequest", &task.namespace, &name)) {
            continue;
        }

        let current = custom::get::<PullRequest>(&context.cached_client, &task.namespace, &name).await?;
        match current.filter(|current| is_own(current) && current.uid() == request.object.uid()) {
            None => gone.push(*number),
            Some(current) if current.resource_version() == request.object.resource_version() => {}
            Some(current) => take_other_version(request, track(task, current)),
        }
    }
    memory.requests.retain(|number, _| !gone.contains(number));
    Ok(())
}

/// Wraps a PullRequest that was read from the cluster. Its status is discarded unless the MAC shows that
/// the operator wrote it.
fn track(task: &Task, mut object: PullRequest) -> TrackedRequest {
    object.status = verified(&object, &task.context().pull_request_keys()).cloned();
    object.metadata.managed_fields = None;
    TrackedRequest::of_verified(object)
}

/// Updates `request` with `current`, a version of its object that this task has not seen.
fn take_other_version(request: &mut TrackedRequest, current: TrackedRequest) {
    let known_mac = request.object.status.as_ref().map(|status| &status.mac);
    match &current.object.status {
        // A new MAC means that another replica has written the status, so `current` replaces the tracked request. With
        // the same MAC, only the obstacles can differ: the MAC omits them, because an older CRD prunes them. The task
        // then keeps its own status.
        Some(status) if Some(&status.mac) != known_mac => *request = current,
        _ => request.object = current.object,
    }
}

/// Creates the object for a pull request, or returns it if this Repository already has it.
///
/// An object with the same name from an earlier Repository is replaced, because its approvals must not count.
pub(super) async fn create(
    task: &Task,
    repository: &Repository,
    number: i64,
) -> kube::Result<TrackedRequest> {
    let spec = PullRequestSpec {
        repository: task.name.clone(),
        number,
    };
    let name = spec.object_name();

    let existing = custom::get::<PullRequest>(&task.context().client, &task.namespace, &name).await?;
    if let Some(existing) = existing
        && owner_uid(&existing) == Some(&task.uid)
        && existing.spec == spec
    {
        return Ok(track(task, existing));
    }

    let mut object = PullRequest::new(&name, spec);
    object.owner_references_mut().extend(repository.owner_ref(&()));
    delete(&task.api::<Identity<PullRequest>>(), &name).await?;
    let created = task.api::<PullRequest>().create(&post_params(), &object).await?;
    Ok(track(task, created))
}

/// Writes the status if it has changed. A conflict is an error, and the watch then reports the other writer's version.
pub(super) async fn save(task: &Task, request: &mut TrackedRequest) -> kube::Result<()> {
    if !request.has_unsaved_status() {
        return Ok(());
    }

    size_limit::fit(&mut request.status);
    let keys = task.context().pull_request_keys();
    request.status.mac = Some(mac(&request.object, &request.status, &keys));

    let mut updated = request.object.clone();
    updated.status = Some(request.status.clone());
    let stored = task
        .api::<PullRequest>()
        .replace_status(&updated.name_any(), &post_params(), &updated)
        .await?;

    updated.metadata.resource_version = stored.metadata.resource_version;
    request.object = updated;
    Ok(())
}

pub(super) async fn save_all(task: &Task, memory: &mut Memory) -> kube::Result<()> {
    for request in memory.requests.values_mut() {
        let saved = save(task, request).await;
        // The object was deleted without an event, as happens while a watch restarts. The next step lists
        // the objects again.
        if matches!(&saved, Err(kube::Error::Api(status)) if status.code == 404) {
            memory.is_loaded = false;
        }
        saved?;
    }
    Ok(())
}

/// Deletes a PullRequest with its Plans, Runs and approvals. A PlanApproval that rejects a plan is not deleted here: it
/// remains until the Workspace's hold on the rejected changes ends.
pub(super) async fn remove(task: &Task, memory: &mut Memory, number: i64) -> kube::Result<()> {
    if let Some(request) = memory.requests.get(&number) {
        withdraw_approvals(task, request, Timestamp::MAX).await?;
        prune_records(task, request, &[]).await?;
        delete(&task.api::<Identity<PullRequest>>(), &request.object.name_any()).await?;
    }
    memory.requests.remove(&number);
    Ok(())
}

/// Deletes the obsolete Plans and Runs of each pull request.
///
/// A pull request with a running preview is skipped, because that preview can have a Plan that the status
/// does not name yet.
pub(super) async fn prune(task: &Task, memory: &mut Memory) -> kube::Result<()> {
    for (number, request) in &mut memory.requests {
        let is_running = memory
            .trackers
            .get(number)
            .is_some_and(|tracker| tracker.has_running());
        if request.needs_pruning && !is_running {
            prune_records(task, request, &request.status.workspaces).await?;
            request.needs_pruning = false;
        }
    }
    Ok(())
}

/// The PlanApprovals that approve or reject the pull request's previews.
pub(super) async fn approvals(task: &Task, request: &TrackedRequest) -> kube::Result<Vec<StoredApproval>> {
    let mut approvals = custom::list::<StoredApproval>(&task.context().client, Some(&task.namespace)).await?;
    approvals.retain(|approval| approval.spec.pull_request == request.object.metadata.name);
    Ok(approvals)
}

/// Deletes the pull request's approvals that were created at or before `until`. Rejections remain in force.
pub(super) async fn withdraw_approvals(
    task: &Task,
    request: &TrackedRequest,
    until: Timestamp,
) -> kube::Result<()> {
    for approval in approvals(task, request).await? {
        let is_earlier = approval.creation_timestamp().is_none_or(|time| time.0 <= until);
        if approval.spec.decision == ApprovalDecision::Approve && is_earlier {
            delete(&task.api::<StoredApproval>(), &approval.name_any()).await?;
        }
    }
    Ok(())
}

/// Deletes the pull request's Plans and Runs that none of the `entries` names.
async fn prune_records(
    task: &Task,
    request: &TrackedRequest,
    entries: &[WorkspacePreview],
) -> kube::Result<()> {
    let diffs = entries
        .iter()
        .flat_map(|entry| entry.plans())
        .flat_map(|plan| &plan.diff);
    let plans = diffs.flat_map(|diff| diff.names()).collect();
    let runs = entries.iter().filter_map(|entry| entry.run.clone()).collect();

    let uid = request.object.uid().unwrap_or_default();
    delete_others(&task.api::<Identity<Plan>>(), &uid, plans).await?;
    delete_others(&task.api::<Identity<Run>>(), &uid, runs).await
}

async fn delete<K: Clone + Debug + DeserializeOwned>(api: &Api<K>, name: &str) -> kube::Result<()> {
    ignore_not_found(api.delete(name, &DeleteParams::default()).await)
}

async fn delete_others<K>(api: &Api<K>, uid: &str, retained: BTreeSet<String>) -> kube::Result<()>
where
    K: Resource + Clone + Debug + DeserializeOwned,
{
    let params = ListParams::default().labels(&format!("{PULL_REQUEST_LABEL}={uid}"));
    for object in api.list(&params).await? {
        if !retained.contains(&object.name_any()) {
            delete(api, &object.name_any()).await?;
        }
    }
    Ok(())
}
