//! Finds the keys of an encrypted state for a client that was not given any.

use std::{borrow::Cow, collections::BTreeMap};

use ::kube::{Api, Client};
use k8s_openapi::{api::core::v1::Secret, apimachinery::pkg::apis::meta::v1::ObjectMeta};

use super::{
    call::{Fault, persist},
    encryption::{KeyReference, Keyring},
    names::{ENCRYPTION, Slot, is_subdomain},
};

/// The key that the annotation of a state Secret names.
pub(super) fn key_reference(state: &ObjectMeta) -> Option<KeyReference> {
    let reference: KeyReference = serde_json::from_str(state.annotations.as_ref()?.get(ENCRYPTION)?).ok()?;
    is_subdomain(&reference.secret).then_some(reference)
}

pub(super) async fn key_secret(
    client: &Client,
    slot: &Slot,
    reference: &KeyReference,
) -> Result<Option<Secret>, Fault> {
    let api: Api<Secret> = Api::namespaced(client.clone(), slot.namespace());
    let name = &reference.secret;
    persist("read", &slot.tell("Secret", name), || api.get_opt(name)).await
}

/// Completes a slot that has no keyring, reading the key Secret with the client's own permissions.
pub(super) async fn with_stored_keys<'a>(
    client: &Client,
    slot: &'a Slot,
    state: Option<&ObjectMeta>,
) -> Result<Cow<'a, Slot>, Fault> {
    let Some(reference) = state.and_then(key_reference).filter(|_| !slot.has_keyring()) else {
        return Ok(Cow::Borrowed(slot));
    };
    let data = key_secret(client, slot, &reference)
        .await?
        .and_then(|secret| secret.data);
    let data: BTreeMap<_, _> = data
        .into_iter()
        .flatten()
        .map(|(name, value)| (name, value.0))
        .collect();
    let keyring = Keyring::for_reference(&reference, &data).ok_or_else(|| {
        let why = format!(
            "it is encrypted with key {:?} of Secret {:?}, which is missing or has changed. Restore the original key",
            reference.key, reference.secret
        );
        Fault::damaged(slot.tell("Secret", &slot.secret()), why)
    })?;
    Ok(Cow::Owned(slot.clone().with_keyring(keyring)))
}

pub(super) async fn state_metadata(client: &Client, slot: &Slot) -> Result<Option<ObjectMeta>, Fault> {
    let api: Api<Secret> = Api::namespaced(client.clone(), slot.namespace());
    let name = slot.secret();
    let found = persist("read", &slot.tell("Secret", &name), || {
        api.get_metadata_opt(&name)
    })
    .await?;
    Ok(found.map(|secret| secret.metadata))
}
