//! Reads the Workspace that owns a state, for those that wait until it is deleted.
//!
//! A renamed Workspace waits until its predecessor, which owns the state, is deleted. An Argo CD sync can postpone that
//! prune until the new Workspace is healthy, so the two would wait for each other. This module therefore also finds the
//! Workspaces that wait for a prune by their own Application, and the health check counts them as healthy.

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

/// Describes the wait if the Workspace or a dependency takes over a state that this Workspace's own Application must release.
///
/// One such dependency is enough. Otherwise, two Applications that each have one owner would wait for each other.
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
    let own = key_of(workspace);
    let describe = |successor: &WorkspaceKey| {
        format!("Workspace {successor} waits until Application \"{instance}\" prunes the owner of its state.")
    };

    let owner = owner.and_then(|owner| owner.metadata.as_ref());
    if workspace.spec.mode == Mode::Manage && owner.is_some_and(|owner| has_same_application(metadata, owner))
    {
        return Some(describe(&own));
    }

    let watch = |object| context.index.add(&own.namespace, &own.name, object);
    for (key, successor) in &dependencies.successors {
        watch(watch_key(key));
        // After a failed read, the Workspace is an ordinary dependent until its next retry.
        if let Ok(slot) = successor.slot()
            && let Ok(Some(owner)) = owner_of(&context.client, &slot).await
            && owner.name != key.name
        {
            let owner = ObjectKey::new("Workspace", &key.namespace, &owner.name);
            watch(owner.clone());
            if let Ok(Some(owner)) = read_metadata(context, &owner).await
                && has_same_application(metadata, &owner)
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
