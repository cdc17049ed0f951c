//! Secrets that accompany a state, such as copies of its encryption keys. They have the state's workspace and suffix
//! labels, so that one label selector can delete them together with the state.

use std::collections::BTreeMap;

use ::kube::Client;
use k8s_openapi::{ByteString, api::core::v1::Secret};

use crate::kube::{
    api::request::{StoreResult, Verb, get_optional, with_retries, write_params},
    names::{Slot, managed_metadata},
};

/// A Secret with this data that accompanies the state in `slot`.
pub(crate) fn companion(slot: &Slot, name: &str, data: Option<BTreeMap<String, ByteString>>) -> Secret {
    let mut metadata = managed_metadata(name, None);
    let labels = metadata.labels.get_or_insert_default();
    labels.insert("tfstateWorkspace".to_owned(), slot.workspace_label().to_owned());
    labels.insert("tfstateSecretSuffix".to_owned(), slot.suffix().to_owned());
    Secret {
        metadata,
        data,
        ..Secret::default()
    }
}

/// Reads any Secret in the slot's namespace.
pub(crate) async fn read(client: &Client, slot: &Slot, name: &str) -> StoreResult<Option<Secret>> {
    get_optional(&slot.secrets(client), name).await
}

/// Replaces or creates a Secret in the slot's namespace.
pub(crate) async fn write(client: &Client, slot: &Slot, secret: Secret) -> StoreResult<()> {
    let api = slot.secrets(client);
    let name = secret.metadata.name.as_deref().unwrap_or_default();
    let params = write_params();
    let object = slot.describe("Secret", name);

    // Unlike a creation, an update succeeds in a namespace that is at its quota.
    match with_retries(Verb::Write, &object, || api.replace(name, &params, &secret)).await {
        Err(error) if error.is_not_found() => {}
        result => return result.map(drop),
    }

    match with_retries(Verb::Create, &object, || api.create(&params, &secret)).await {
        // The response to an earlier attempt was lost.
        Err(error) if error.is_already_exists() => Ok(()),
        result => result.map(drop),
    }
}
