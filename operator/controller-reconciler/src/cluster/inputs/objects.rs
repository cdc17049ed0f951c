//! Reads the data of Secrets and ConfigMaps.

use std::collections::BTreeMap;

use ashlar_api::InputKind;
use ashlar_controller_model::settings::inputs::ObjectData;
use k8s_openapi::{
    ByteString,
    api::core::v1::{ConfigMap, Secret},
};
use kube::{Api, Client};

/// Returns `None` if the object does not exist.
pub async fn read(
    client: &Client,
    kind: InputKind,
    namespace: &str,
    name: &str,
) -> kube::Result<Option<ObjectData>> {
    // Such a name would change the request path. It can occur in a Workspace that an older CRD admitted.
    if name.contains(['/', '?', '#', '%', ' ']) || name.starts_with('.') {
        return Ok(None);
    }

    Ok(match kind {
        InputKind::Secret => Api::namespaced(client.clone(), namespace)
            .get_opt(name)
            .await?
            .map(secret_data),
        InputKind::ConfigMap => Api::namespaced(client.clone(), namespace)
            .get_opt(name)
            .await?
            .map(config_map_data),
    })
}

pub(crate) fn secret_data(secret: Secret) -> ObjectData {
    merge(secret.data, secret.string_data)
}

pub(crate) fn config_map_data(map: ConfigMap) -> ObjectData {
    merge(map.binary_data, map.data)
}

fn merge(binary: Option<BTreeMap<String, ByteString>>, text: Option<BTreeMap<String, String>>) -> ObjectData {
    let binary = binary.into_iter().flatten().map(|(key, value)| (key, value.0));
    let text = text
        .into_iter()
        .flatten()
        .map(|(key, value)| (key, value.into_bytes()));
    binary.chain(text).collect()
}
