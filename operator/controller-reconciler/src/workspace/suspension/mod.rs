//! Keeps a Workspace suspended until a user resumes it.
//!
//! A user suspends a Workspace by setting `spec.suspend`. If a GitOps tool manages the Workspace, its next sync can
//! remove or overwrite that field, and would resume the Workspace by accident. This module detects that, and keeps the
//! suspension.
//!
//! A suspension's *record* is an annotation that says who suspended the Workspace and why. The operator copies the
//! record to a condition, which survives if a sync replaces the whole object. When the Workspace is deleted, the
//! operator also stores the record with the state, so that the state's next Workspace inherits the suspension.
//!
//! `verdict` uses `managedFields` to determine whether a user or a sync has changed `spec.suspend`. A sync leaves
//! *traces*, such as the time of its write. The *marker* is an annotation that lists the traces that the operator has
//! already seen, so a trace that the marker lacks reveals a new sync.
//!
//! Restoring `spec.suspend` is the operator's only write to a spec. A sync can leave the field false, so other code must call
//! `Workspace::is_suspended` instead of reading it.
//!
//! Every write is conditional on the resource version. The writes are ordered so that an interruption between them
//! leaves the Workspace suspended.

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

/// Records, restores or ends a suspension, and updates `workspace`. This writes the status itself, because a run can
/// postpone the usual write by `status::publish`.
///
/// If the marker is still provisional (see `complete_marker`), returns the delay after which to reconcile again.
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
            // Resuming must fetch the source. A user can resume by only removing the record, which does not change the
            // generation, so `CHECK_SOURCE` requests the fetch explicitly.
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
    // Restore `spec.suspend` only if a sync has removed it, because Argo CD ignores a field that the manifest omits. If
    // the manifest sets the field to `false`, Argo CD's self-heal would revert every write.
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

/// Replaces the provisional marker with the final one, or returns how long to wait before that is safe.
///
/// The times in `managedFields` have whole seconds, so a second sync within the same second leaves no new trace. The
/// *provisional* marker therefore says that a sync may remove `spec.suspend` without a trace. It is replaced once its
/// traces are a second old, because any further sync then has a later time.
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
