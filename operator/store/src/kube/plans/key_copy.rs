//! Stores the operator's copy of the keys that encrypt a state. If a user removes a key that the state still needs, the
//! operator can decrypt the state with this copy.
//!
//! The copy is one Secret, which is encrypted like a plan. When a namespace is deleted, the operator moves each state
//! in it, with the key copy, to the operator's own namespace. The chart's admission policy protects the Secret until
//! that move. The copy is deleted when a Workspace adopts the state.

use std::collections::BTreeMap;

use ::kube::Client;
use ashlar_diag::{Diag, Diags};
use k8s_openapi::{ByteString, api::core::v1::Secret};

use super::{
    envelope::{self, Binding, Envelope},
    key::{OperatorKey, WorkspaceKeys},
};
use crate::kube::{
    api::request::{OrDiags, remove},
    names::Slot,
    secrets::companion::{companion, read, write},
};

const SAVE_FAILED: &str = "Failed to update the copy of the state's keys";
const ENVELOPE: &str = "seal";
const KEYS: &str = "keys";

/// The copy of the keys of one state. The store does not interpret its content.
pub struct KeyCopy {
    client: Client,
    keys: WorkspaceKeys,
    /// The namespace and name of the original state Secret. The copy cannot be decrypted for any other state.
    original_namespace: String,
    original_secret: String,
    slot: Slot,
}

impl KeyCopy {
    /// The copy that accompanies the state in `slot`.
    pub fn new(client: &Client, key: &OperatorKey, slot: &Slot) -> Self {
        let namespace = slot.namespace().to_owned();
        let secret = slot.secret();
        Self {
            client: client.clone(),
            keys: key.workspace(&format!("keys/{namespace}/{secret}")),
            original_namespace: namespace,
            original_secret: secret,
            slot: slot.clone(),
        }
    }

    /// Returns a handle to the same copy at `slot`, to which its state has been moved.
    #[must_use]
    pub fn moved_to(self, slot: Slot) -> Self {
        Self { slot, ..self }
    }

    /// Reads and decrypts the copy. Returns `None` if there is none, or if it is corrupt or from another installation
    /// or state.
    pub async fn load(&self) -> Result<Option<Vec<u8>>, Diags> {
        let secret = read(&self.client, &self.slot, &self.slot.key_copy())
            .await
            .or_diags("Failed to read the copy of the state's keys")?;
        Ok(secret.and_then(|secret| self.decrypt(secret)))
    }

    /// Replaces the copy in one write.
    pub async fn save(&self, content: &[u8]) -> Result<(), Diags> {
        let (envelope, pieces) = envelope::encrypt(&self.keys, self.binding(), content)
            .map_err(|error| Diag::error(SAVE_FAILED, format!("Encryption failed: {error}.")))?;
        let Ok([piece]) = <[Vec<u8>; 1]>::try_from(pieces) else {
            return Err(Diag::error(SAVE_FAILED, "The key Secret has more than 900 KiB of data.").into());
        };

        let envelope = serde_json::json!(envelope).to_string().into_bytes();
        let data = BTreeMap::from([
            (ENVELOPE.to_owned(), ByteString(envelope)),
            (KEYS.to_owned(), ByteString(piece)),
        ]);
        let secret = companion(&self.slot, &self.slot.key_copy(), Some(data));
        write(&self.client, &self.slot, secret)
            .await
            .or_diags(SAVE_FAILED)
    }

    /// Deletes the copy, if there is one.
    pub async fn remove(&self) -> Result<(), Diags> {
        remove(&self.slot.secrets(&self.client), &self.slot.key_copy())
            .await
            .or_diags(SAVE_FAILED)
    }

    fn decrypt(&self, secret: Secret) -> Option<Vec<u8>> {
        let mut data = secret.data?;
        let envelope: Envelope = serde_json::from_slice(&data.get(ENVELOPE)?.0).ok()?;
        let piece = data.remove(KEYS)?.0;
        envelope::decrypt(&self.keys, self.binding(), &envelope, &[piece]).ok()
    }

    /// Ties the ciphertext to the original state Secret. `Binding` normally identifies a plan, so the Secret's name
    /// takes the place of the UID, and a constant takes the place of the digest.
    fn binding(&self) -> Binding<'_> {
        Binding {
            namespace: &self.original_namespace,
            uid: &self.original_secret,
            digest: KEYS,
        }
    }
}
