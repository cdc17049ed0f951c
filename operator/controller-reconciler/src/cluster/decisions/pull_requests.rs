//! Reads the PullRequests of a Workspace. The gate learns about pull requests only from these objects.
//!
//! A status is *authentic* if its MAC shows that the operator wrote it for this object.

use ashlar_api::{PullRequest, PullRequestStatus};
use ashlar_controller_model::previews::pull_request::verified;
use ashlar_ownership::metadata::validated_metadata;
use ashlar_store::kube::WorkspaceKeys;
use kube::{Client, Resource, ResourceExt, api::ObjectMeta};
use serde::Deserialize;

use crate::cluster::{
    requests::{api_errors::failed_to, custom},
    watches::index::ObjectKey,
};

/// The fields of a PullRequest that the operator's watch decodes.
#[derive(Clone, Debug, Deserialize, Resource)]
#[resource(inherit = PullRequest)]
pub struct WatchedPullRequest {
    #[serde(deserialize_with = "validated_metadata")]
    metadata: ObjectMeta,
    status: Option<WatchedStatus>,
}

#[derive(Clone, Debug, Deserialize)]
struct WatchedStatus {
    state: Option<String>,
}

impl WatchedPullRequest {
    /// The index key under which to find the Workspaces that must be reconciled when this PullRequest changes. It is
    /// `None` unless the pull request is merged, because previews change often and can approve no plan before the
    /// merge.
    pub fn readers(&self) -> Option<ObjectKey> {
        let is_merged = self.status.as_ref()?.state.as_deref() == Some("Merged");
        is_merged.then(|| watch_key(&self.namespace().unwrap_or_default()))
    }
}

/// The PullRequests of a namespace that have an authentic status, and whose name and status `is_relevant` accepts.
pub(crate) async fn read(
    client: &Client,
    namespace: &str,
    keys: &WorkspaceKeys,
    is_relevant: impl Fn(&str, &PullRequestStatus) -> bool,
) -> Result<Vec<PullRequest>, String> {
    let is_selected = |object: &PullRequest| {
        let status = object.status.as_ref();
        status.is_some_and(|status| is_relevant(&object.name_any(), status))
    };
    let mut all = list(client, namespace, keys, is_selected)
        .await?
        .unwrap_or_default();
    all.retain(|object| object.status.is_some());
    Ok(all)
}

/// The selected PullRequests of a namespace. A status that is not authentic is removed.
///
/// Returns `None` if the operator may not list them, or their CRD is missing.
pub(crate) async fn list(
    client: &Client,
    namespace: &str,
    keys: &WorkspaceKeys,
    is_selected: impl Fn(&PullRequest) -> bool,
) -> Result<Option<Vec<PullRequest>>, String> {
    let mut all = match custom::list::<PullRequest>(client, Some(namespace)).await {
        Ok(all) => all,
        // An older installation lacks the CRD or the permission.
        Err(kube::Error::Api(status)) if matches!(status.code, 403 | 404) => return Ok(None),
        Err(error) => return Err(failed_to("list PullRequests")(error)),
    };

    all.retain(is_selected);
    for object in &mut all {
        if verified(object, keys).is_none() {
            object.status = None;
        }
    }
    Ok(Some(all))
}

/// The index key that represents all merged PullRequests of a namespace.
pub(crate) fn watch_key(namespace: &str) -> ObjectKey {
    ObjectKey::new("PullRequest", namespace, "")
}
