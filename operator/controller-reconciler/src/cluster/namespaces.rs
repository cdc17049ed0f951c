//! Finds out whether a namespace is being deleted.

use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client};

/// The UID of the namespace, if it is terminating.
pub async fn terminating_uid(client: &Client, name: &str) -> kube::Result<Option<String>> {
    let metadata = Api::<Namespace>::all(client.clone())
        .get_metadata_opt(name)
        .await?
        .map(|namespace| namespace.metadata);
    Ok(metadata
        .filter(|metadata| metadata.deletion_timestamp.is_some())
        .and_then(|metadata| metadata.uid))
}
