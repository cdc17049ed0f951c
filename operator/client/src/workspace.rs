//! Reads, describes and patches a Workspace.

use anyhow::Context;
use ashlar_api::{
    HANDOVER, REQUESTED_AT, SUSPENSION, WORKSPACE_LABEL, Workspace, WorkspaceKey, WorkspaceStatus,
};
use ashlar_status::StatusView;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::{
    Api, Client, ResourceExt,
    api::{ObjectMeta, Patch, PatchParams},
};
use serde_json::{Value as Json, json};

use crate::{
    error::{api_error, needs_role},
    user::current_user,
};

/// The field manager of every write, except for a suspension and a *handover*, which ends a deletion without a destroy.
pub const FIELD_MANAGER: &str = "kubectl-ashlar";
/// The managers of a handover and a suspension have their own names, because Flux removes the fields of every manager
/// whose name starts with `kubectl`.
const HANDOVER_MANAGER: &str = "ashlar-handover";
const SUSPENSION_MANAGER: &str = "ashlar-suspend";

/// Whether `name` can name an object, and is therefore safe in the path of a request.
pub fn is_valid_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_alphanumeric())
        && name
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-.".contains(&byte))
}

/// The namespace and name.
pub fn key(workspace: &Workspace) -> WorkspaceKey {
    let namespace = workspace.namespace().unwrap_or_default();
    WorkspaceKey::new(&workspace.name_any(), None, &namespace)
}

/// Fails if the Workspace does not exist.
pub async fn read(client: &Client, name: &str) -> anyhow::Result<Workspace> {
    let namespace = client.default_namespace();
    Api::default_namespaced(client.clone())
        .get(name)
        .await
        .map_err(api_error)
        .with_context(|| format!("Failed to read the Workspace in namespace {namespace:?}"))
}

/// The `Ready` condition.
pub fn ready(status: &WorkspaceStatus) -> Option<&Condition> {
    StatusView::of_status(status).ready()
}

/// `Ready`, if it describes the current spec.
pub fn current_ready(workspace: &Workspace) -> Option<&Condition> {
    StatusView::of(workspace).current_ready()
}

/// Whether the operator has yet to process the spec, or is working towards a plan or the results of its checks.
pub fn is_working(workspace: &Workspace) -> bool {
    StatusView::of(workspace).is_preparing_plan()
}

/// The reason and message of `Ready`, if it describes the current spec.
pub fn describe(workspace: &Workspace) -> String {
    match current_ready(workspace) {
        Some(ready) => format!("{}: {}", ready.reason, ready.message),
        None => "The operator has not processed the current spec yet.".to_owned(),
    }
}

/// The metadata of a new object for the Workspace: a generated name, and the label that lets the operator prune it.
pub(crate) fn metadata_for(workspace: &Workspace) -> ObjectMeta {
    let prefix = format!("{:.50}", workspace.name_any());
    ObjectMeta {
        generate_name: Some(format!("{}-", prefix.trim_end_matches(['.', '-']))),
        labels: workspace
            .uid()
            .map(|uid| [(WORKSPACE_LABEL.to_owned(), uid)].into()),
        ..ObjectMeta::default()
    }
}

/// Asks the operator to fetch the source and plan now.
pub async fn reconcile(client: &Client, name: &str) -> anyhow::Result<Workspace> {
    let edit = json!({"metadata": {"annotations": {REQUESTED_AT: Timestamp::now()}}});
    patch(client, name, edit).await
}

/// Suspends the Workspace without a reason, or resumes it.
pub async fn set_suspended(client: &Client, name: &str, suspend: bool) -> anyhow::Result<Workspace> {
    if suspend {
        self::suspend(client, name, "").await
    } else {
        resume(client, name).await
    }
}

/// Suspends the Workspace, and records who asked and why. `reason` may be empty.
pub async fn suspend(client: &Client, name: &str, reason: &str) -> anyhow::Result<Workspace> {
    // A suspension can be urgent, so it proceeds even if the username cannot be determined.
    let user = current_user(client).await.ok().and_then(|user| user.username);
    let user = user.as_deref().unwrap_or("an unknown user");
    let record = match reason.trim() {
        "" => format!("by {user} at {:.0}", Timestamp::now()),
        reason => format!("by {user} at {:.0}: {reason}", Timestamp::now()),
    };
    let edit = json!({"metadata": {"annotations": {SUSPENSION: record}}, "spec": {"suspend": true}});
    patch_as(client, SUSPENSION_MANAGER, name, edit).await
}

/// Resumes the Workspace.
pub async fn resume(client: &Client, name: &str) -> anyhow::Result<Workspace> {
    patch(client, name, resume_patch()).await
}

/// Resumes the Workspace. Fails with a conflict if it has changed since it was read.
pub async fn resume_if_unchanged(client: &Client, workspace: &Workspace) -> anyhow::Result<Workspace> {
    let mut edit = resume_patch();
    edit["metadata"]["resourceVersion"] = json!(workspace.resource_version());
    patch(client, &workspace.name_any(), edit).await
}

fn resume_patch() -> Json {
    json!({"metadata": {"annotations": {SUSPENSION: null}}, "spec": {"suspend": null}})
}

/// Ends the deletion of a Workspace without a destroy. Fails with a conflict if it has changed since it was read.
pub async fn hand_over(client: &Client, workspace: &Workspace) -> anyhow::Result<Workspace> {
    let annotations = json!({HANDOVER: workspace.uid()});
    let metadata = json!({"resourceVersion": workspace.resource_version(), "annotations": annotations});
    patch_as(
        client,
        HANDOVER_MANAGER,
        &workspace.name_any(),
        json!({"metadata": metadata}),
    )
    .await
}

async fn patch(client: &Client, name: &str, patch: Json) -> anyhow::Result<Workspace> {
    patch_as(client, FIELD_MANAGER, name, patch).await
}

async fn patch_as(client: &Client, manager: &str, name: &str, patch: Json) -> anyhow::Result<Workspace> {
    let params = PatchParams {
        field_manager: Some(manager.to_owned()),
        ..PatchParams::default()
    };
    let namespace = client.default_namespace();
    Api::default_namespaced(client.clone())
        .patch(name, &params, &Patch::Merge(patch))
        .await
        .map_err(needs_role("editor"))
        .with_context(|| format!("Failed to update the Workspace in namespace {namespace:?}"))
}
