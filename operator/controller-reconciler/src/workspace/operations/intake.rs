//! Verifies new Operations, carries out those that need no plan, and prunes finished ones.

use ashlar_api::{
    Operation,
    OperationPhase::{Failed, Pending, Skipped, Succeeded},
    OperationType, WORKSPACE_LABEL, Workspace,
};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef, reporting::message::format_errors, run::run_state::Run,
};
use ashlar_store::kube::{UnlockOutcome, force_unlock, owner_of};
use kube::ResourceExt;

use super::{
    advance, cancel,
    queue::{Transition, is_finished, is_running_cancellation},
};
use crate::{
    cluster::decisions::operations::{self, ACCEPTED_BY, ORIGINAL_UID},
    workspace::{context::Context, error::ReconcileError, read::owner::other_owner},
};

/// What the rest of the reconcile needs to know about the Operations.
pub(crate) struct Intake {
    /// Whether a user has cancelled the run.
    pub(crate) is_cancelled: bool,
    /// Whether listing the Operations failed, so that new ones may be waiting. Their watch events are not repeated, so
    /// the caller must schedule a retry.
    pub(crate) is_incomplete: bool,
}

/// Processes new Operations, and records a cancellation in `workspace`.
pub(crate) async fn run(
    context: &Context,
    workspace: &mut Workspace,
    run: Option<&Run>,
) -> Result<Intake, ReconcileError> {
    let reference = WorkspaceRef::of(workspace);
    // The reconcile continues if the list fails, so that the Workspace's status can report a persistent failure.
    let listed = context.operations.list(&context.cached_client, &reference).await;
    let is_incomplete = listed.is_err();
    let (finished, open): (Vec<_>, Vec<_>) = listed.into_iter().flatten().partition(is_finished);

    let mut is_cancelled = false;
    for operation in open {
        let mut operation = accept(context, workspace, operation).await?;
        let transition = match operation.spec.ty {
            _ if is_finished(&operation) => None,
            OperationType::ForceUnlock => Some(unlock(context, &reference, &operation).await?),
            // This Operation only permits a preview. The Repository's task sees its success, and starts the preview.
            OperationType::Preview => Some(Transition::new(Succeeded, "The commit may be previewed.")),
            OperationType::Cancel => cancel::carry_out(context, workspace, run, &operation).await?,
            _ => None,
        };
        if let Some(transition) = transition {
            operation = advance(context, workspace, &operation, transition, None).await?;
        }
        is_cancelled |= is_running_cancellation(&operation);
    }

    prune(context, workspace, &finished).await;

    let status = workspace.status.as_ref();
    Ok(Intake {
        is_cancelled: is_cancelled || status.is_some_and(|status| status.cancellation.is_some()),
        is_incomplete,
    })
}

/// Verifies an Operation, and records in an annotation that this Workspace has accepted it. The Operation fails instead
/// if an earlier Workspace with the same name has accepted it.
async fn accept(
    context: &Context,
    workspace: &Workspace,
    mut operation: Operation,
) -> Result<Operation, ReconcileError> {
    let transition = verify(context, &mut operation)
        .await
        .map_err(ReconcileError::api("verify an Operation"))?;
    if let Some(transition) = transition {
        operation = advance(context, workspace, &operation, transition, None).await?;
    }
    if is_finished(&operation) {
        return Ok(operation);
    }

    let uid = workspace.uid().unwrap_or_default();
    match operation.annotations().get(ACCEPTED_BY).cloned() {
        Some(accepted_by) if accepted_by == uid => Ok(operation),
        Some(_) => advance(context, workspace, &operation, abandoned(&operation), None).await,
        None => operations::annotate(&context.client, &operation, ACCEPTED_BY, &uid)
            .await
            .map_err(ReconcileError::api("update an Operation")),
    }
}

/// The result of an Operation that was accepted by a Workspace that no longer exists.
pub(super) fn abandoned(operation: &Operation) -> Transition {
    let message = format!(
        "Workspace {:?} was deleted before the Operation ended. For a new Workspace with that name, create another Operation.",
        operation.spec.workspace
    );
    Transition::new(Failed, message)
}

/// Verifies the requester of a new Operation, and skips an Operation that was restored from a backup. Returns `None`
/// for an Operation that was verified before.
pub(super) async fn verify(context: &Context, operation: &mut Operation) -> kube::Result<Option<Transition>> {
    if let Some(original_uid) = operation.annotations().get(ORIGINAL_UID) {
        if Some(original_uid) != operation.metadata.uid.as_ref() {
            let message = "This is a restored copy of an earlier Operation. To repeat it, create a new one.";
            return Ok(Some(Transition::new(Skipped, message)));
        }
        // A status proves verification, because only the operator writes it.
        if operation.status.is_some() {
            return Ok(None);
        }
    }

    let auth_error = context.operations.auth_error(&context.client, operation).await?;
    let uid = operation.uid().unwrap_or_default();
    *operation = operations::annotate(&context.client, operation, ORIGINAL_UID, &uid).await?;

    Ok(Some(match auth_error {
        Some(error) => Transition::new(Failed, error),
        None => Transition::new(Pending, "The Operation was accepted."),
    }))
}

/// Carries out a `ForceUnlock` Operation.
async fn unlock(
    context: &Context,
    workspace: &WorkspaceRef,
    operation: &Operation,
) -> Result<Transition, ReconcileError> {
    let slot = match workspace.slot() {
        Ok(slot) => slot,
        Err(diags) => return Ok(Transition::new(Failed, format_errors(&diags))),
    };
    let failed = |diags| ReconcileError::Lock(format_errors(&diags));

    // The requester is authorized only for this Workspace, but its spec can name a state that another Workspace owns.
    // Such a state must not be unlocked.
    if let Some(owner) = owner_of(&context.client, &slot).await.map_err(failed)?
        && let Some(other) = other_owner(context, workspace, &slot, &owner).await
    {
        return Ok(Transition::new(Failed, other.message));
    }

    let id = operation.spec.lock_id.as_deref().unwrap_or_default();
    let outcome = force_unlock(&context.client, &slot, id).await;
    Ok(match outcome.map_err(failed)? {
        UnlockOutcome::Released(holder) => {
            context.memos.forget_lock(&workspace.uid);
            Transition::new(Succeeded, format!("Released the lock of {}.", holder.info))
        }
        UnlockOutcome::AlreadyFree => Transition::new(Succeeded, "The state is not locked."),
        UnlockOutcome::OtherLock(holder) => Transition::new(
            Failed,
            format!(
                "The lock has the ID {:?}, not {id:?}. It is held by {}.",
                holder.info.id, holder.info
            ),
        ),
        UnlockOutcome::Active(_) => Transition::new(
            Failed,
            format!(
                "The lock belongs to a run of the operator. Stop the run with `{}`. If its process has ended, the lock is \
                 taken over within two minutes.",
                workspace.command("cancel", &[])
            ),
        ),
    })
}

/// Deletes the oldest finished Operations that exceed `spec.history.runs`. Only Operations with the Workspace's label
/// are deleted, because another tool may manage those without it.
async fn prune(context: &Context, workspace: &Workspace, finished: &[Operation]) {
    let limit = workspace.spec.history.clone().unwrap_or_default().runs;
    let owned = finished
        .iter()
        .filter(|operation| operation.labels().get(WORKSPACE_LABEL) == workspace.metadata.uid.as_ref());
    for operation in owned.rev().skip(limit.try_into().unwrap_or(usize::MAX)) {
        if let Err(error) = operations::delete(&context.client, operation).await {
            tracing::warn!(%error, "failed to delete an old Operation");
        }
    }
}
