//! Carries out a decision, and maintains the objects that accompany a Workspace. It never waits for a run.
//!
//! | Module | Purpose |
//! |---|---|
//! | `request` | Builds the run request for a decision |
//! | `fetch` | Determines whether a fetch can reuse another Workspace's request to the source's server |
//! | `elsewhere` | Looks for an existing state under another name, before a Workspace creates its resources twice |
//! | `confirm` | Confirms or cancels a plan or apply when it leaves the queue |
//! | `source_check` | For `confirm`, examines the commits that arrived while an apply was queued |
//! | `outputs` | Writes the outputs Secret and ConfigMap |
//! | `retained` | Stores a copy of the inputs, for a destroy after they are deleted |
//! | `key_copy` | Stores a copy of the keys of an encrypted state |
//! | `markers` | Sets the operator's annotations on Workspaces |
//! | `rejections` | Deletes the rejections of previews whose holds have ended |
//! | `ownerless` | Deletes the Plans and Runs that were created during a deletion |

pub(super) mod confirm;
pub(super) mod elsewhere;
pub(super) mod fetch;
pub(super) mod key_copy;
pub(super) mod markers;
pub(super) mod outputs;
mod ownerless;
pub(super) mod rejections;
pub(super) mod request;
pub(super) mod retained;
mod source_check;

use ashlar_api::{FINALIZER, PlanKind, Workspace};
use ashlar_controller_model::{
    kubernetes::{field_manager::patch_params, workspace_ref::WorkspaceRef},
    run::request::RunAction,
};
use kube::{Api, ResourceExt, api::Patch};
use serde_json::json;

use self::request::run_request;
use super::{
    checks,
    context::Context,
    decision::{Decision, Idle},
    error::ReconcileError,
    observe::Observed,
    status::events::{outdated_replica_notice, retention_notice},
};
use crate::cluster::requests::api_errors::ignore_not_found;

/// How the reconcile continues.
pub(super) enum ActionOutcome {
    PublishStatus,
    /// The action triggers another reconcile, which publishes the status.
    SkipStatus,
    /// The Workspace is gone, or no longer has Ashlar's finalizer, so there is no status to publish.
    Deleted,
}

/// Starts or cancels the run that `decision` names, or adds or removes the finalizer.
pub(super) async fn act(
    context: &Context,
    observed: &Observed,
    decision: &Decision,
) -> Result<ActionOutcome, ReconcileError> {
    let workspace = &observed.workspace;
    if matches!(decision, Decision::Finalize { .. } | Decision::RemoveFinalizer) {
        // If another Workspace continues with this state, that Workspace becomes the owner of the output objects.
        outputs::handover::hand_over(context, observed)
            .await
            .map_err(ReconcileError::api("hand the outputs over"))?;
    }
    if matches!(decision, Decision::RemoveFinalizer | Decision::Idle(Idle::Gone)) {
        checks::release(context, observed).await;
    }

    Ok(match decision {
        Decision::Idle(Idle::Gone) => forget(context, &observed.reference).await,
        Decision::Watch(_) | Decision::Idle(_) | Decision::Wait(_) => ActionOutcome::PublishStatus,
        Decision::Cancel(_) => {
            if let Some(run) = &observed.run {
                context.executor.cancel(&run.info).await?;
            }
            ActionOutcome::PublishStatus
        }
        Decision::AddFinalizer => {
            let mut finalizers = other_finalizers(workspace);
            finalizers.push(FINALIZER);
            set_finalizers(context, workspace, &finalizers).await?;
            ActionOutcome::SkipStatus
        }
        Decision::RemoveFinalizer => {
            Box::pin(finish_deletion(context, observed)).await?;
            forget(context, &observed.reference).await
        }
        Decision::Fetch(_) => {
            start(context, observed, decision).await?;
            ActionOutcome::PublishStatus
        }
        // Do not publish the status yet. Another replica may start the same run, and only the replica that acquires the
        // state's lock reports it.
        Decision::Plan { .. }
        | Decision::Apply { .. }
        | Decision::Settle(_)
        | Decision::Reencrypt
        | Decision::StoreHolds
        | Decision::Replicate => {
            start(context, observed, decision).await?;
            ActionOutcome::SkipStatus
        }
        Decision::Finalize { .. } => {
            start(context, observed, decision).await?;
            if let Some(notice) = outdated_replica_notice(&observed.status) {
                context.events.publish(workspace, notice).await;
            }
            ActionOutcome::SkipStatus
        }
    })
}

/// Deletes the objects that the garbage collector would leave, and removes the finalizer.
async fn finish_deletion(context: &Context, observed: &Observed) -> Result<(), ReconcileError> {
    let workspace = &observed.workspace;

    Box::pin(outputs::anchor::release(context, observed))
        .await
        .map_err(ReconcileError::Outputs)?;
    retained::discard(context, observed).await?;
    Box::pin(ownerless::discard(&context.client, workspace))
        .await
        .map_err(ReconcileError::api("delete the Plans and Runs"))?;
    key_copy::discard(context, observed).await;
    if let Some(protection) = &context.options.namespace_protection {
        protection.release(&observed.reference).await;
    }

    set_finalizers(context, workspace, &other_finalizers(workspace)).await?;

    // Rejections and the approvals of the destroy have no owner, so the garbage collector leaves them.
    let pruned = context.approvals.prune(&context.client, &observed.reference, &[]);
    if let Err(error) = pruned.await {
        tracing::warn!(error, "failed to delete the PlanApprovals of a deleted Workspace");
    }

    let notice = retention_notice(&observed.observation).or_else(|| elsewhere::deletion_notice(observed));
    if let Some(notice) = notice {
        context.events.publish(workspace, notice).await;
    }
    Ok(())
}

/// Completes the request with the parts that need the API server or this process's memory, and starts the run.
async fn start(context: &Context, observed: &Observed, decision: &Decision) -> Result<(), ReconcileError> {
    let mut request = run_request(observed, decision).ok_or(ReconcileError::Unresolved)?;
    request.settings.file_keys = context.file_keys(&observed.reference);

    if let RunAction::Fetch(action) = &mut request.action {
        action.not_before = fetch::not_before(context, observed);
        action.is_requested = observed.observation.source.iter().any(|source| source.requested);
        action.possible_aliases.clone_from(&observed.possible_aliases);
    }

    if let Decision::Plan { kind, .. } | Decision::Apply { kind, .. } = decision
        && *kind != PlanKind::Operation
    {
        context.memos.note_queued(&observed.reference.uid);
        request.history.elsewhere = elsewhere::find(context, observed)
            .await
            .map_err(ReconcileError::Search)?;

        // The authors of a change come from an annotation on the Workspace. If the admission policy does not verify
        // that annotation, an editor can name anyone, so the authors are removed from the run. An Operation needs no
        // such check, because its requester was verified when the Operation was accepted.
        let client = &context.cached_client;
        let namespace = &observed.reference.namespace;
        if let Some(attribution) = &mut request.info.attribution
            && !attribution.authors.is_empty()
            && !Box::pin(context.approvals.verifies_users(client, namespace)).await
        {
            attribution.authors.clear();
        }
    }

    Ok(context.executor.start(request, observed.keys.clone()).await?)
}

async fn forget(context: &Context, workspace: &WorkspaceRef) -> ActionOutcome {
    context
        .forget(&workspace.namespace, &workspace.name, &workspace.uid)
        .await;
    ActionOutcome::Deleted
}

fn other_finalizers(workspace: &Workspace) -> Vec<&str> {
    let finalizers = workspace.finalizers().iter().map(String::as_str);
    finalizers.filter(|finalizer| *finalizer != FINALIZER).collect()
}

/// The patch is conditional on the resource version, so that it cannot drop another controller's finalizer.
async fn set_finalizers(
    context: &Context,
    workspace: &Workspace,
    finalizers: &[&str],
) -> Result<(), ReconcileError> {
    let patch =
        json!({"metadata": {"resourceVersion": workspace.resource_version(), "finalizers": finalizers}});
    let api: Api<Workspace> =
        Api::namespaced(context.client.clone(), &workspace.namespace().unwrap_or_default());

    let patched = api
        .patch(&workspace.name_any(), &patch_params(), &Patch::Merge(patch))
        .await;
    ignore_not_found(patched).map_err(ReconcileError::api("update the finalizers"))
}
