//! Derives the keys of the state from `spec.state.encryption`. Pure.

use ashlar_api::{InputKind, StateEncryption, WorkspaceSpec};
use ashlar_store::kube::Keyring;

use super::objects::{ReferencedObjects, state_encryption};

/// Without the setting, the keyring is empty, so that an encrypted state is an error instead of being decrypted by accident.
pub(crate) fn keyring(
    spec: &WorkspaceSpec,
    objects: Result<&ReferencedObjects, String>,
) -> Result<Keyring, String> {
    let Some(StateEncryption {
        secret_ref,
        active_key,
        ..
    }) = state_encryption(spec)
    else {
        return Ok(Keyring::default());
    };
    let name = &secret_ref.name;
    let keyring = objects.and_then(|objects| {
        if let Some(error) = &objects.identity_error {
            return Err(error.to_string());
        }
        let data = objects
            .get(InputKind::Secret, name)
            .map_err(|error| error.to_string())?;
        Keyring::new(name, data, active_key.as_deref())
            .map_err(|problem| format!("{} {problem}.", objects.describe(InputKind::Secret, name)))
    });
    keyring.map_err(|cause| format!("The keys of spec.state.encryption are unavailable, so the state is neither read nor written. {cause}"))
}
