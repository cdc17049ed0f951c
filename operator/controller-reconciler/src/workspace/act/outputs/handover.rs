//! Passes the outputs Secret and ConfigMap of a deleted Workspace to its *successor*, another Workspace that uses the
//! same state.
//!
//! The garbage collector deletes these objects with their Workspace, unless they have a second owner, the
//! [anchor](super::anchor) Lease. Without this handover, an object that lacks the anchor would be deleted before the
//! successor can write it.

use std::fmt::Debug;

use ashlar_api::Mode;
use ashlar_controller_model::{
    kubernetes::{field_manager::post_params, workspace_ref::WorkspaceRef},
    reporting::message::api_error,
};
use ashlar_ownership::outline;
use k8s_openapi::{
    NamespaceResourceScope,
    api::core::v1::{ConfigMap, Secret},
};
use kube::{Api, Client, Resource, ResourceExt};
use serde::{Serialize, de::DeserializeOwned};

use crate::workspace::{context::Context, observe::Observed, read::neighbors::state_sharers};

/// An annotation of an output object, with the name of the Workspace that writes it. Unlike the owner reference, the
/// annotation is still valid after a restore from a backup.
pub(super) const OUTPUTS_OF: &str = "ashlar.dev/outputs-of";

/// Makes the successor the owner of the output objects, if the state is retained and another Workspace names it.
///
/// Fails only if a retry can help. A missing ServiceAccount or permission must not block the deletion.
pub(crate) async fn hand_over(context: &Context, observed: &Observed) -> kube::Result<()> {
    ignore_rejection(transfer_all(context, observed).await)
}

async fn transfer_all(context: &Context, observed: &Observed) -> kube::Result<()> {
    let Observed {
        workspace,
        observation,
        reference: own,
        ..
    } = observed;
    let is_retained = observation.state.entry_count > 0 && !observation.is_namespace_terminating;
    let outputs = workspace.spec.outputs.as_ref().filter(|_| is_retained);
    let Some(outputs) = outputs.filter(|outputs| outputs.namespace_or(&own.namespace) == own.namespace)
    else {
        return Ok(());
    };

    // A Workspace that manages the state is preferred as the successor.
    let local = outline::list(&context.client, &own.namespace).await?;
    let sharers = state_sharers(workspace, &local).into_iter();
    let Some(successor) = sharers.min_by_key(|other| other.spec.mode != Mode::Manage) else {
        return Ok(());
    };
    let successor = WorkspaceRef::of(successor);

    let accounts = &context.options.service_accounts;
    let account = workspace.spec.service_account_name.as_deref();
    let Ok(client) = accounts.client(&context.client, &own.namespace, account).await? else {
        return Ok(());
    };

    if let Some(target) = &outputs.secret_ref {
        ignore_rejection(transfer::<Secret>(&client, &target.name, own, &successor).await)?;
    }
    if let Some(target) = &outputs.config_map_ref {
        transfer::<ConfigMap>(&client, &target.name, own, &successor).await?;
    }
    Ok(())
}

/// Turns an error that a retry would repeat, such as a missing permission, into a logged warning.
fn ignore_rejection(result: kube::Result<()>) -> kube::Result<()> {
    match result {
        Err(kube::Error::Api(status)) if matches!(status.code, 400 | 403 | 404 | 422) => {
            let error = api_error(&kube::Error::Api(status));
            tracing::warn!(
                error,
                "failed to hand the outputs over to the state's next Workspace"
            );
            Ok(())
        }
        result => result,
    }
}

/// Replaces the Workspace `from` with `to` in the object's owners and annotation. An object that does not belong to
/// `from` is left unchanged.
async fn transfer<K>(client: &Client, name: &str, from: &WorkspaceRef, to: &WorkspaceRef) -> kube::Result<()>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope>
        + Clone
        + Debug
        + Serialize
        + DeserializeOwned,
{
    let api: Api<K> = Api::namespaced(client.clone(), &from.namespace);
    let Some(mut object) = api.get_opt(name).await? else {
        return Ok(());
    };

    let mut is_own = object.annotations().get(OUTPUTS_OF) == Some(&from.name);
    for owner in object.meta_mut().owner_references.iter_mut().flatten() {
        if owner.uid == from.uid {
            *owner = to.owner_reference();
            is_own = true;
        }
    }
    if !is_own {
        return Ok(());
    }

    object
        .annotations_mut()
        .insert(OUTPUTS_OF.to_owned(), to.name.clone());
    api.replace(name, &post_params(), &object).await.map(drop)
}
