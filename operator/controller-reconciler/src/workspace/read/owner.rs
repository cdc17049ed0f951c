//! Reads the *owner* of a state: the Workspace that must be deleted before another one, its *successor*, can take over
//! that state.
//!
//! This wait can deadlock with Argo CD. For example, the Workspace `old` is renamed to `new`. `new` waits until `old`
//! is deleted, but the sync can postpone the prune of `old` until `new` is healthy. This module therefore also finds
//! the Workspaces that wait for a prune by their own Application, and Argo CD's health check counts them as healthy.

use ashlar_api::{Mode, Workspace, WorkspaceKey, WorkspaceSpec};
use ashlar_controller_model::{kubernetes::workspace_ref::WorkspaceRef, reporting::message::api_error};
use ashlar_store::{
    StateOwner,
    kube::{Slot, owner_of},
};
use kube::{Api, api::ObjectMeta};

use crate::{
    cluster::{
        dependencies::{Dependencies, key_of, watch_key},
        gitops::tracker::{application, has_same_application},
        watches::index::ObjectKey,
    },
    workspace::context::Context,
};

/// Another Workspace that owns a state.
pub(crate) struct OtherOwner {
    pub(crate) message: String,
    /// `None` if the owner could not be read.
    pub(crate) metadata: Option<ObjectMeta>,
    /// Used only in messages. `None` if the owner could not be read or decoded.
    pub(crate) spec: Option<Box<WorkspaceSpec>>,
}

/// Finds another Workspace that owns the state. Two Workspaces with one state would destroy each other's resources.
pub(crate) async fn other_owner(
    context: &Context,
    workspace: &WorkspaceRef,
    slot: &Slot,
    owner: &StateOwner,
) -> Option<OtherOwner> {
    let owner = &owner.name;
    if *owner == workspace.name {
        return None;
    }

    let key = ObjectKey::new("Workspace", &workspace.namespace, owner);
    context
        .index
        .add(&workspace.namespace, &workspace.name, key.clone());

    match read_metadata(context, &key).await {
        Ok(None) => None,
        Ok(Some(metadata)) => Some(OtherOwner {
            message: format!(
                "The state in Secret {:?} belongs to Workspace {owner:?}.",
                slot.secret()
            ),
            metadata: Some(metadata),
            spec: Box::pin(read_spec(context, &key)).await,
        }),
        Err(error) => Some(OtherOwner {
            message: format!(
                "Failed to read Workspace {owner:?}, which owns the state: {}.",
                api_error(&error)
            ),
            metadata: None,
            spec: None,
        }),
    }
}

/// Returns a message if this Workspace waits for a prune by its own Argo CD Application. That is the case if this
/// Workspace or one of its dependencies is a successor, and the owner of the state belongs to that Application.
///
/// One such dependency is enough, even if other dependencies wait for other Applications. Otherwise, two Applications
/// that must each prune one owner would wait for each other.
pub(super) async fn awaited_prune(
    context: &Context,
    workspace: &Workspace,
    owner: Option<&OtherOwner>,
    dependencies: &Dependencies,
) -> Option<String> {
    let metadata = &workspace.metadata;
    if metadata.deletion_timestamp.is_some() {
        return None;
    }
    let instance = application(metadata)?;
    let own_key = key_of(workspace);
    let describe = |successor: &WorkspaceKey| {
        format!("Workspace {successor} waits until Application \"{instance}\" prunes the owner of its state.")
    };

    let owner_metadata = owner.and_then(|owner| owner.metadata.as_ref());
    if workspace.spec.mode == Mode::Manage
        && owner_metadata.is_some_and(|other| has_same_application(metadata, other))
    {
        return Some(describe(&own_key));
    }

    let watch = |object| context.index.add(&own_key.namespace, &own_key.name, object);
    for (key, successor) in &dependencies.successors {
        watch(watch_key(key));
        // If a read fails, this dependency is skipped until the Workspace's next retry.
        if let Ok(slot) = successor.slot()
            && let Ok(Some(state_owner)) = owner_of(&context.client, &slot).await
            && state_owner.name != key.name
        {
            let owner_key = ObjectKey::new("Workspace", &key.namespace, &state_owner.name);
            watch(owner_key.clone());
            if let Ok(Some(owner_metadata)) = read_metadata(context, &owner_key).await
                && has_same_application(metadata, &owner_metadata)
            {
                return Some(describe(key));
            }
        }
    }
    None
}

/// Reads the owner's spec. This request is separate from [`read_metadata`], which must also find an owner whose spec
/// cannot be decoded.
async fn read_spec(context: &Context, key: &ObjectKey) -> Option<Box<WorkspaceSpec>> {
    let api: Api<Workspace> = Api::namespaced(context.client.clone(), &key.namespace);
    Some(Box::new(api.get(&key.name).await.ok()?.spec))
}

async fn read_metadata(context: &Context, key: &ObjectKey) -> kube::Result<Option<ObjectMeta>> {
    let api: Api<Workspace> = Api::namespaced(context.client.clone(), &key.namespace);
    Ok(api.get_metadata_opt(&key.name).await?.map(|found| found.metadata))
}
