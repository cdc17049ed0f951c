//! Asks the API server whether it would accept a manifest, with a dry run.
//!
//! The CRD of a PlanRequest validates the spec, but neither its immutable fields nor the cluster's admission policies.

use ashlar_api::Workspace;
use kube::{
    Api, Client, ResourceExt,
    api::{Patch, PatchParams, PostParams},
};
use serde_json::json;

use super::{changes::Change, requests::may};
use crate::cluster::api_error;

/// The API server's message if it rejects the change. A user who could not apply the manifest cannot ask.
pub(super) async fn rejection(client: &Client, change: &Change) -> anyhow::Result<Option<String>> {
    let Some(manifest) = &change.manifest else {
        return Ok(None);
    };
    let api = Api::<Workspace>::default_namespaced(client.clone());

    let result = if change.is_new || change.subject().name_any() != manifest.name {
        if !may(client, "create", None).await? {
            return Ok(None);
        }
        let params = PostParams {
            dry_run: true,
            ..PostParams::default()
        };
        let mut workspace = Workspace::new(&manifest.name, manifest.spec.clone());
        workspace.labels_mut().clone_from(change.subject().labels());
        api.create(&params, &workspace).await
    } else {
        if !may(client, "patch", Some(&manifest.name)).await? {
            return Ok(None);
        }
        let patch = json!([{"op": "replace", "path": "/spec", "value": manifest.spec}]);
        let patch = Patch::<()>::Json(serde_json::from_value(patch)?);
        api.patch(&manifest.name, &PatchParams::default().dry_run(), &patch)
            .await
    };

    match result {
        Ok(_) => Ok(None),
        Err(kube::Error::Api(status)) if matches!(status.code, 400 | 403 | 422) => Ok(Some(status.message)),
        Err(error) => Err(api_error(error)),
    }
}
