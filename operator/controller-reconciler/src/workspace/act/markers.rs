//! Maintains the annotations that the operator sets on Workspaces.
//!
//! - [`HAS_STATE`] records that the Workspace manages objects. If the Workspace is later restored without its state,
//!   the annotation prevents it from creating duplicates.
//! - [`CHECK_SOURCE`] asks a Workspace to fetch its source. Workspaces that share a source set it on each other.

use ashlar_api::{CHECK_SOURCE, HAS_STATE, Workspace, WorkspaceKey};
use ashlar_controller_model::{kubernetes::field_manager::patch_params, states::origin};
use kube::{Api, ResourceExt, api::Patch, core::Request};
use serde_json::json;

use crate::{
    cluster::{dependencies::key_of, requests::api_errors::ignore_not_found},
    workspace::{
        context::Context,
        decision::{Decision, Idle},
        error::ReconcileError,
        observe::Observed,
    },
};

/// Updates both annotations. Call this after the status is written, because a patch changes the Workspace's resource
/// version.
pub(crate) async fn update(
    context: &Context,
    observed: &Observed,
    decision: &Decision,
) -> Result<(), ReconcileError> {
    let Observed {
        workspace,
        observation,
        ..
    } = observed;
    if observation.deleting || matches!(decision, Decision::Idle(Idle::Draining)) {
        return Ok(());
    }

    let own = key_of(workspace);
    let state = &observation.state;
    if observation.is_reliable() && !state.lineage.is_empty() && !state.foreign {
        let wanted = state.has_provider_objects.then(|| origin::marker(workspace));
        if workspace.annotations().get(HAS_STATE) != wanted.as_ref() {
            annotate(context, &own, HAS_STATE, wanted.as_deref()).await?;
        }
    }

    // This Workspace and some dependencies have the same source, but different revisions. Ask all of them to fetch,
    // because any may be behind. This Workspace is annotated last, so its annotation shows that the request was sent.
    if let Some(check) = &observed.source_check
        && check.is_awaited(decision)
        && workspace.annotations().get(CHECK_SOURCE) != Some(&check.token)
    {
        for key in check.dependencies.iter().chain([&own]) {
            annotate(context, key, CHECK_SOURCE, Some(&check.token)).await?;
        }
    }
    Ok(())
}

/// Sets an annotation of a Workspace, or removes it if `value` is `None`. A missing Workspace is not an error.
pub async fn annotate(
    context: &Context,
    key: &WorkspaceKey,
    name: &str,
    value: Option<&str>,
) -> Result<(), ReconcileError> {
    let patch = Patch::Merge(json!({"metadata": {"annotations": {name: value}}}));
    let api = Api::<Workspace>::namespaced(context.client.clone(), &key.namespace);

    // The client stores the response in the API cache. Decoding it here would be wasted work, and one Git push can
    // annotate many Workspaces.
    let patched = match Request::new(api.resource_url()).patch(&key.name, &patch_params(), &patch) {
        Ok(request) => context.client.request_text(request).await,
        Err(error) => Err(kube::Error::BuildRequest(error)),
    };
    ignore_not_found(patched).map_err(ReconcileError::api("annotate the Workspace"))
}
