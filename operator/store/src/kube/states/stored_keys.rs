//! Finds the keys of an encrypted state for a client that was not given any.
//!
//! Such a client, for example the CLI, has a `Slot` (the state's location) without a keyring. An annotation of the
//! state Secret names the Secret that holds the key, so the client can decrypt the state if it may read that Secret.

use std::{borrow::Cow, collections::BTreeMap};

use ::kube::{Client, api::ObjectMeta};

use crate::kube::{
    api::request::{StoreError, StoreResult, get_metadata, get_optional},
    encryption::{KeyReference, Keyring},
    names::{ENCRYPTION, Slot, is_subdomain},
};

/// The key that the annotation of a state Secret names.
pub(crate) fn key_reference(state: &ObjectMeta) -> Option<KeyReference> {
    let reference: KeyReference = serde_json::from_str(state.annotations.as_ref()?.get(ENCRYPTION)?).ok()?;
    is_subdomain(&reference.secret).then_some(reference)
}

/// Returns `slot` with the keys that its state needs. If the slot has no keyring and the state is encrypted, this reads the
/// key Secret that the state's annotation names, with the client's own permissions.
pub(crate) async fn with_stored_keys<'a>(
    client: &Client,
    slot: &'a Slot,
    state: Option<&ObjectMeta>,
) -> StoreResult<Cow<'a, Slot>> {
    if slot.has_keyring() {
        return Ok(Cow::Borrowed(slot));
    }
    let Some(reference) = state.and_then(key_reference) else {
        return Ok(Cow::Borrowed(slot));
    };

    let data = get_optional(&slot.secrets(client), &reference.secret)
        .await?
        .and_then(|secret| secret.data);
    let data: BTreeMap<_, _> = data
        .into_iter()
        .flatten()
        .map(|(name, value)| (name, value.0))
        .collect();
    let keyring = Keyring::for_reference(&reference, &data).ok_or_else(|| {
        let reason = format!(
            "it is encrypted with key {:?} of Secret {:?}, which is missing or has changed. Restore the original key",
            reference.key, reference.secret
        );
        StoreError::unusable(slot.describe("Secret", &slot.secret()), reason)
    })?;
    Ok(Cow::Owned(slot.clone().with_keyring(keyring)))
}

/// The metadata of the state Secret, if it exists.
pub(crate) async fn state_metadata(client: &Client, slot: &Slot) -> StoreResult<Option<ObjectMeta>> {
    get_metadata(&slot.secrets(client), &slot.secret()).await
}
