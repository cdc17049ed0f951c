//! Finds out whether a namespace is being deleted.

use k8s_openapi::api::core::v1::Namespace;
use kube::{Api, Client};

/// The UID of the namespace, if it is terminating.
pub async fn terminating_uid(client: &Client, name: &str) -> kube::Result<Option<String>> {
    let api = Api::<Namespace>::all(client.clone());
    match api.get_metadata_opt(name).await? {
        Some(namespace) if namespace.metadata.deletion_timestamp.is_some() => Ok(namespace.metadata.uid),
        _ => Ok(None),
    }
}
