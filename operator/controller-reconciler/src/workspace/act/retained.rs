//! Stores what a destroy needs, until the Workspace's finalizer is removed.
//!
//! A Workspace is often deleted together with the Secrets and ConfigMaps that it references. Each reconcile therefore
//! stores an encrypted copy of them; see `resolve::retained`.
//!
//! If the source is gone too, the destroy is planned from the last applied plan. Each reconcile therefore also keeps
//! the garbage collector from deleting that plan.

use ashlar_api::DeletionPolicy;
use ashlar_controller_model::{
    kubernetes::workspace_ref::RETAINED_INPUTS, reporting::message::format_errors, states::kept_files,
};
use ashlar_diag::Diags;
use ashlar_store::kube::PlanStore;

use crate::{
    resolve::retained::RetainedInputs,
    workspace::{context::Context, error::ReconcileError, observe::Observed},
};

/// Updates the stored copy. A failure is only logged, because the copy is needed only if the originals are deleted.
pub(crate) async fn update(context: &Context, observed: &Observed) {
    if let Err(diags) = try_update(context, observed).await {
        tracing::warn!(
            error = format_errors(&diags),
            "failed to store the inputs for a later destroy"
        );
    }
}

async fn try_update(context: &Context, observed: &Observed) -> Result<(), Diags> {
    let observation = &observed.observation;
    let Some(current) = &observed.retainable else {
        return Ok(());
    };
    if observation.deleting || !observation.has_finalizer {
        return Ok(());
    }

    let store = context.retained_store(&context.cached_client, &observed.reference);
    let stored = store.load(RETAINED_INPUTS).await;

    // While the inputs cannot be resolved, the earlier copy supplies the missing objects.
    let mut current = current.clone();
    if observation.inputs_digest().is_none()
        && let Ok(Some(bytes)) = &stored
        && let Some(earlier) = RetainedInputs::decode(bytes)
    {
        current = current.or(earlier);
    }

    let destroys = observation.deletion_policy == DeletionPolicy::Destroy;
    let wanted = if destroys { current.encode() } else { None };
    if !stored.is_ok_and(|stored| stored == wanted) {
        match wanted {
            Some(bytes) => store.save(RETAINED_INPUTS, &bytes).await?,
            None => store.remove(RETAINED_INPUTS).await?,
        }
    }

    // A foreground deletion removes owned objects before the destroy can run. Remove the owner from the two entries
    // that a destroy needs: the files that earlier applies wrote, and the last applied plan.
    if destroys {
        store.disown(&kept_files::entry_name(store.keys())).await?;
        if let Some(digest) = &observation.last_applied {
            store.disown(digest).await?;
        }
    }
    Ok(())
}

/// Deletes the copy and all stored plans, including those that were exported for checks.
pub(crate) async fn discard(context: &Context, observed: &Observed) -> Result<(), ReconcileError> {
    let workspace = &observed.reference;
    let has_checks = observed.rules.checks().next().is_some() || !observed.status.checks.is_empty();
    let failed = |diags: Diags| ReconcileError::Cleanup(format_errors(&diags));

    // If the state was moved out of a terminating namespace, both namespaces can have stored plans.
    let relocated = workspace
        .relocation
        .iter()
        .map(|relocation| &relocation.namespace);
    for namespace in relocated.chain([&workspace.namespace]) {
        let owner = workspace.owner_reference();
        let store = PlanStore::new(&context.client, &context.key, namespace, owner);
        store.retain(&[]).await.map_err(failed)?;
        if has_checks {
            store.exports(None).retain(&[]).await.map_err(failed)?;
        }
    }
    Ok(())
}
