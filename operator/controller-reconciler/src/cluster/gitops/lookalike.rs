//! Finds a Workspace that looks like the successor of a deleted one, but has another state and so creates the resources again.

use ashlar_api::Workspace;
use ashlar_controller_model::workspace_ref::WorkspaceRef;
use jiff::SignedDuration;
use kube::{Api, Client, Resource, ResourceExt, api::ObjectMeta};

use super::{
    intent::{Deletion, Evidence},
    tracker::is_name,
};
use crate::cluster::{
    api_errors::failed_to,
    dependencies::{dependents::secret_of, key_of, watch_key},
    identity::Identity,
    index::ObjectKey,
};

/// A Workspace that was created longer than this before the deletion does not come from the same commit.
const MAX_AGE: SignedDuration = SignedDuration::from_secs(600);

/// `desired` has the Workspaces that the owners of the deleted one desire, in any namespace.
pub(super) async fn find(
    client: &Client,
    desired: &[ObjectKey],
    deletion: &Deletion<'_>,
) -> Result<Option<Evidence>, String> {
    if let Some(evidence) = find_renamed(deletion) {
        return Ok(Some(evidence));
    }
    let own = key_of(deletion.workspace);
    for key in desired {
        if key.name != own.name || key.namespace == own.namespace || !is_name(&key.namespace) {
            continue;
        }
        let api = Api::<Identity<Workspace>>::namespaced(client.clone(), &key.namespace);
        let is_successor = match api.get(&key.name).await {
            Ok(found) => is_new(found.meta(), deletion),
            Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => status.code == 404,
            Err(error) => return Err(failed_to("read a Workspace in another namespace")(error)),
        };
        if is_successor {
            return Ok(Some(Evidence::OtherState {
                successor: key.clone(),
                suffix: None,
            }));
        }
    }
    Ok(None)
}

/// After a first rename, the name of a Workspace is no longer the suffix of its state.
fn find_renamed(deletion: &Deletion<'_>) -> Option<Evidence> {
    let own = deletion.workspace;
    let found = deletion.local.iter().find(|other| {
        let state = other.spec.state.as_ref();
        state.is_some_and(|state| state.secret_suffix == Some(own.name_any()))
            && other.metadata.deletion_timestamp.is_none()
            && secret_of(other) != secret_of(own)
            // The Terraform workspaces of one configuration ordinarily share a suffix.
            && (other.spec.terraform_workspace == own.spec.terraform_workspace
                || is_new(&other.metadata, deletion))
    })?;
    Some(Evidence::OtherState {
        successor: watch_key(&key_of(found)),
        suffix: Some(WorkspaceRef::of(own).slot().ok()?.suffix().to_owned()),
    })
}

fn is_new(other: &ObjectMeta, deletion: &Deletion<'_>) -> bool {
    let deleted = deletion.workspace.metadata.deletion_timestamp.as_ref();
    let times = other.creation_timestamp.as_ref().zip(deleted);
    times.is_none_or(|(created, deleted)| deleted.0.duration_since(created.0) <= MAX_AGE)
}
