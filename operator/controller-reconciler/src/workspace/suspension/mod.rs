//! Keeps a suspension that a user has requested until a user ends it.
//!
//! A user suspends a Workspace by setting `spec.suspend`. If a GitOps tool manages the Workspace, its next sync can
//! remove or overwrite that field, and would resume the Workspace by accident. This module detects that, and keeps the
//! suspension.
//!
//! A suspension's *record* is an annotation that says who suspended the Workspace and why. The operator copies the
//! record to a condition, which outlasts a replacement of the object. At a deletion, it also copies it to the state.
//!
//! `verdict` uses `managedFields` to determine whether a user or a sync has changed `spec.suspend`. For that, it needs
//! the *marker*, an annotation that lists the syncs that the operator has already seen.
//!
//! Restoring `spec.suspend` is the operator's only write to a spec. A sync can leave the field false, so other code must call
//! `Workspace::is_suspended` instead of reading it.
//!
//! Every write is conditional on the resource version. Their order ensures that an interruption leaves the Workspace suspended.

pub(super) mod verdict;

use std::time::Duration;

use ashlar_api::{CHECK_SOURCE, Reason, SUSPENSION, Workspace};
use ashlar_controller_model::{
    kubernetes::{field_manager::patch_params, workspace_ref::WorkspaceRef},
    reporting::bookkeeping::Bookkeeping,
};
use kube::{Api, ResourceExt, api::Patch};
use serde_json::{Value, json};
use tokio::time::Instant;

use self::verdict::{Suspension, SuspensionState};
use super::{
    context::Context,
    error::ReconcileError,
    status::{self, conditions::Conditions},
};
use crate::cluster::events::Notice;

/// The resolution of the times in `managedFields`.
const TIME_RESOLUTION: Duration = Duration::from_secs(1);

/// Records, restores or ends a suspension, and updates `workspace`. It does not wait for `status::publish`, which a run can postpone.
///
/// Returns the delay after which the reconcile must be repeated, if the marker cannot be completed yet.
pub(super) async fn update(
    context: &Context,
    workspace: &mut Workspace,
) -> Result<Option<Duration>, ReconcileError> {
    match verdict::assess(workspace, None) {
        SuspensionState::Inactive => Ok(None),
        SuspensionState::Suspended(suspension) => retain(context, workspace, &suspension).await,
        SuspensionState::Resumed => {
            set_condition(context, workspace, None).await?;

            let marker_key = verdict::marker_key(&workspace.metadata);
            // Resuming fetches the source, even if removing the record is the only edit and the generation is the same.
            let annotations = json!({SUSPENSION: null, marker_key: null, CHECK_SOURCE: ashlar_clock::now()});
            let edit = json!({"metadata": {"annotations": annotations}});
            patch(context, workspace, edit).await?;
            Ok(None)
        }
    }
}

/// Writes those parts of a suspension that the Workspace lacks. Returns a delay, like [`update`].
pub(super) async fn retain(
    context: &Context,
    workspace: &mut Workspace,
    suspension: &Suspension,
) -> Result<Option<Duration>, ReconcileError> {
    let record = &suspension.record;
    let marker = verdict::marker(&workspace.metadata);
    let key = verdict::marker_key(&workspace.metadata);
    let provisional = verdict::provisional(&marker);

    let stored_marker = workspace.annotations().get(&key);
    let lacks_marker = stored_marker != Some(&marker) && stored_marker != Some(&provisional);
    let lacks_record = !workspace.annotations().contains_key(SUSPENSION);
    // Restore only a field that a sync has removed. If the manifest sets it to `false`, Argo CD's self-heal would
    // revert every write. A field that the manifest omits does not count as drift.
    let lacks_field = !workspace.spec.suspend && !suspension.is_overridden;

    if lacks_record || lacks_field || lacks_marker {
        let mut edit = json!({"metadata": {"annotations": {key.as_str(): provisional}}});
        if lacks_record {
            edit["metadata"]["annotations"][SUSPENSION] = json!(record);
        }
        if lacks_field {
            edit["spec"] = json!({"suspend": true});
        }
        patch(context, workspace, edit).await?;
    }
    if lacks_record || lacks_field {
        let notice = restoration_notice(workspace, suspension);
        context.events.publish(workspace, notice).await;
    }

    set_condition(context, workspace, Some(record.as_str())).await?;
    complete_marker(context, workspace, &key, &marker).await
}

/// The event for a suspension that the operator has written to the Workspace.
fn restoration_notice(workspace: &Workspace, suspension: &Suspension) -> Notice {
    let (reason, cause) = if suspension.is_inherited {
        (
            Reason::SuspensionInherited,
            "The suspension was inherited from the previous Workspace of the state.",
        )
    } else {
        (
            Reason::SuspensionRestored,
            "A sync removed the suspension, and the operator restored it.",
        )
    };
    let advice = suspension.advice(&WorkspaceRef::of(workspace).command("resume", &[]));
    Notice::warning(reason, format!("{} {cause} {advice}", suspension.message()))
}

/// Replaces a provisional marker once the traces in it are a second old, so that the next sync has a later time.
///
/// This process measures that second from when it first saw the traces, so clocks need not agree.
async fn complete_marker(
    context: &Context,
    workspace: &mut Workspace,
    key: &str,
    marker: &str,
) -> Result<Option<Duration>, ReconcileError> {
    let stored_marker = workspace.annotations().get(key);
    if stored_marker.is_some_and(|stored| stored == marker) {
        return Ok(None);
    }

    let first_seen = context.memos.note_pending_marker(workspace, marker);
    let remaining = (first_seen + TIME_RESOLUTION).saturating_duration_since(Instant::now());
    if !remaining.is_zero() {
        return Ok(Some(remaining));
    }

    let edit = json!({"metadata": {"annotations": {key: marker}}});
    patch(context, workspace, edit).await?;
    Ok(None)
}

/// Copies the record to the status, or marks the suspension as ended. Writes only if that changes the status.
async fn set_condition(
    context: &Context,
    workspace: &mut Workspace,
    record: Option<&str>,
) -> Result<(), ReconcileError> {
    let mut status = workspace.status.clone().unwrap_or_default();
    let generation = workspace.metadata.generation.unwrap_or_default();
    let mut conditions = Conditions::new(&status.conditions, generation, ashlar_clock::now());
    conditions.suspended(record);
    let conditions = conditions.finish();

    if conditions != status.conditions || workspace.recorded_suspension() != record {
        status.conditions = conditions;
        Bookkeeping::update(&mut status, |facts| facts.suspension = record.map(str::to_owned));
        *workspace = status::write(context, workspace, &status).await?;
    }
    Ok(())
}

async fn patch(context: &Context, workspace: &mut Workspace, mut edit: Value) -> Result<(), ReconcileError> {
    edit["metadata"]["resourceVersion"] = json!(workspace.resource_version());
    let namespace = workspace.namespace().unwrap_or_default();
    *workspace = Api::<Workspace>::namespaced(context.client.clone(), &namespace)
        .patch(&workspace.name_any(), &patch_params(), &Patch::Merge(edit))
        .await
        .map_err(ReconcileError::api("update the suspension"))?;
    Ok(())
}
