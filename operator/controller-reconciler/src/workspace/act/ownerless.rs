//! The Plans and Runs of a deleted Workspace that have no owner.
//!
//! The Plans and Runs that the operator creates during a deletion have no owner reference, so the operator deletes them
//! itself at the end. An object from before the deletion lacks an owner only if the user has passed `--cascade=orphan`.
//! Such an object is left in place.

use std::fmt::Debug;

use ashlar_api::{Plan, Run, WORKSPACE_LABEL, Workspace};
use k8s_openapi::NamespaceResourceScope;
use kube::{
    Api, Client, Resource, ResourceExt,
    api::{DeleteParams, ListParams, ObjectMeta},
};
use serde::de::DeserializeOwned;

use crate::cluster::requests::{api_errors::ignore_not_found, identity::Identity};

/// Deletes the Plans and Runs that were created during the deletion.
pub(super) async fn discard(client: &Client, workspace: &Workspace) -> kube::Result<()> {
    discard_kind::<Plan>(client, workspace).await?;
    discard_kind::<Run>(client, workspace).await
}

/// Whether a Run from before the deletion has lost its owner, which shows that the deletion has `--cascade=orphan`.
pub(super) async fn has_orphaned_run(client: &Client, workspace: &Workspace) -> kube::Result<bool> {
    let runs = list::<Run>(client, workspace).await?;
    Ok(runs.iter().any(|run| precedes_deletion(run, workspace)))
}

async fn discard_kind<K>(client: &Client, workspace: &Workspace) -> kube::Result<()>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned,
{
    let api: Api<Identity<K>> = Api::namespaced(client.clone(), &workspace.namespace().unwrap_or_default());
    for object in list::<K>(client, workspace).await? {
        if !precedes_deletion(&object, workspace) {
            let name = object.name.unwrap_or_default();
            ignore_not_found(api.delete(&name, &DeleteParams::default()).await)?;
        }
    }
    Ok(())
}

/// Lists the Workspace's objects of this kind that have no owner.
async fn list<K>(client: &Client, workspace: &Workspace) -> kube::Result<Vec<ObjectMeta>>
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned,
{
    let api: Api<K> = Api::namespaced(client.clone(), &workspace.namespace().unwrap_or_default());
    let selector = format!("{WORKSPACE_LABEL}={}", workspace.uid().unwrap_or_default());

    let objects = match api.list_metadata(&ListParams::default().labels(&selector)).await {
        Ok(list) => list.items.into_iter().map(|object| object.metadata),
        // The installation lacks this kind.
        Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => return Ok(Vec::new()),
        Err(error) => return Err(error),
    };

    Ok(objects
        .filter(|object| object.owner_references.iter().all(Vec::is_empty))
        .collect())
}

fn precedes_deletion(object: &ObjectMeta, workspace: &Workspace) -> bool {
    let created = object.creation_timestamp.as_ref().map(|time| time.0);
    created < workspace.metadata.deletion_timestamp.as_ref().map(|time| time.0)
}
