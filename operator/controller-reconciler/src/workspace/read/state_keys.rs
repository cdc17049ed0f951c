//! Reads the keys of an encrypted state from the Secret in the spec, and from the operator's copy.
//!
//! The reconciler and its runs encrypt with the keys in the Secret. The operator's copy also lets them decrypt data
//! that was written with earlier keys. If the Secret is gone, only the destroy of a deleted Workspace may encrypt with
//! the copy.
//!
//! Reading another Workspace's outputs works differently: it uses the keys that the other state names.

use std::collections::BTreeMap;

use ashlar_api::Workspace;
use ashlar_controller_model::kubernetes::workspace_ref::Relocation;
use ashlar_store::kube::{KeyCopy, Keyring, Slot};
use kube::{Client, ResourceExt};

use crate::{
    cluster::namespaces::terminating_uid,
    resolve::{
        encryption::KeySet,
        objects::{ReferencedObjects, state_encryption},
    },
    workspace::context::Context,
};

/// The keys of a Workspace's state.
///
/// Without `spec.state.encryption`, the keyring is empty, so that an encrypted state is an error instead of being decrypted by accident.
#[derive(Clone, Default)]
pub(crate) struct StateKeys {
    pub(crate) keyring: Keyring,
    /// The keys in the Secret of the spec, if they are usable.
    pub(crate) current: Option<KeySet>,
    /// The operator's copy of the keys, if this Workspace may use it.
    pub(crate) copy: Option<KeySet>,
}

/// Builds the keyring for the state in `slot`. Fails if the spec's keys are unavailable, except during a deletion.
pub(crate) async fn read(
    context: &Context,
    client: &Client,
    workspace: &Workspace,
    slot: &Slot,
    objects: Result<&ReferencedObjects, String>,
) -> Result<StateKeys, String> {
    let Some(encryption) = state_encryption(&workspace.spec) else {
        return Ok(StateKeys::default());
    };
    let uid = workspace.uid().unwrap_or_default();

    // The copy may have been created for another Workspace. This Workspace may then use it only if it may read the
    // Secret that the keys came from. That Secret need not exist: the API server answers "not found" only to a client
    // that may read it, and "forbidden" to any other.
    let is_permitted = objects
        .as_ref()
        .is_ok_and(|objects| objects.identity_error.is_none() && !objects.is_forbidden);
    let readable_secret = is_permitted.then_some(&*encryption.secret_ref.name);
    let are_objects_read = objects
        .as_ref()
        .is_ok_and(|objects| objects.identity_error.is_none());
    let current = KeySet::of(encryption, &uid, objects);
    let is_deleted = workspace.metadata.deletion_timestamp.is_some();

    // A copy that cannot be decrypted, such as one from another installation, counts as absent and is replaced later.
    let copy = match KeyCopy::new(client, &context.key, slot).load().await {
        Ok(None) if is_deleted && context.options.protects_namespaces => load_moved(context, slot).await,
        loaded => loaded.ok().flatten(),
    };
    let copy = copy.and_then(|bytes| KeySet::decode(&bytes));
    let copy = copy.filter(|copy| copy.is_for(&uid, readable_secret));

    let keys = match (current.clone(), &copy) {
        (Ok(current), Some(copy)) => current.with_retired(copy),
        (Ok(current), None) => current,
        (Err(_), Some(copy)) if is_deleted => copy.clone(),
        // Deleting an absent or unencrypted state needs no key. Reading an encrypted state fails later.
        (Err(_), None) if is_deleted => {
            return Ok(StateKeys {
                keyring: Keyring::new(&encryption.secret_ref.name, &BTreeMap::new(), None)?,
                ..StateKeys::default()
            });
        }
        // The cause is the ServiceAccount or any of the Workspace's Secrets, so a new key would not help.
        (Err(cause), _) if !are_objects_read => {
            return Err(format!(
                "{cause} The encrypted state is neither read nor written until this is fixed."
            ));
        }
        // Do not continue with the copy alone. The state would be written with a key that only the operator has, so it
        // could not be decrypted after a restore from a backup.
        (Err(cause), copy) => {
            let remedy = match copy {
                Some(_) => " The operator has a copy of the earlier keys, so a new key also works.",
                None => "",
            };
            return Err(format!(
                "The keys of spec.state.encryption are unavailable, so the state is neither read nor written. {cause}{remedy}"
            ));
        }
    };

    Ok(StateKeys {
        keyring: keys.keyring()?,
        current: current.ok(),
        copy,
    })
}

/// Loads the copy of the keys after it has been moved out of a terminating namespace together with the state.
async fn load_moved(context: &Context, slot: &Slot) -> Option<Vec<u8>> {
    let uid = terminating_uid(&context.client, slot.namespace()).await.ok()??;
    let moved = Relocation::of(&context.options.operator_namespace, &uid, slot).slot(slot.workspace());
    let copy = KeyCopy::new(&context.client, &context.key, slot).moved_to(moved.ok()?);
    copy.load().await.ok()?
}
