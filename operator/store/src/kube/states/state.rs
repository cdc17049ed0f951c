//! Stores a state in the format of Terraform's `kubernetes` backend, or in chunks if it is too large for one Secret.
//!
//! A *chunk* is a piece of the state in a Secret of its own. If a state has chunks, the entry `tfstate` of the state
//! Secret holds a *pointer* to them. The pointer is not a gzip stream, so Terraform fails to read it, instead of
//! finding no state and recreating everything. `terraform state push` replaces the pointer.
//!
//! Terraform has its own way to split a large state, into Secrets called *parts*. Such a state can be read, and the
//! next write saves it in Ashlar's format.
//!
//! A `Slot` is the location of one state, together with its encryption keys.

use std::collections::BTreeMap;

use ::kube::{Api, Client, api::ListParams};
use k8s_openapi::{ByteString, api::core::v1::Secret, apimachinery::pkg::apis::meta::v1::ObjectMeta};

use super::{
    gzip::{compress, decompress},
    stored_keys::key_reference,
};
use crate::{
    kube::{
        api::request::{StoreError, StoreResult, Verb, list_names, remove, with_retries},
        encryption::{Content, is_encrypted},
        lease::LockState,
        names::{COVERED, ENCRYPTION, REENCRYPTING, REPLICA, Slot},
        secrets::{
            blob,
            chunks::{Chunks, Manifest},
            guarded::{Claimant, GuardedSecret, annotate, annotation, into_entry},
        },
    },
    recovery::Checkpoint,
};

/// The key of the state file in the Secret's data.
pub(crate) const KEY: &str = "tfstate";

/// The key of an annotation, and the value to set. Without a value, the annotation is removed.
pub(crate) type AnnotationEdit = (&'static str, Option<String>);
pub(crate) type AnnotationEdits = [AnnotationEdit];

/// A state file and the Secrets that it was read from.
pub(crate) struct StoredState {
    /// The state file; `None` if there is none yet.
    pub(crate) bytes: Option<Vec<u8>>,
    /// The chunks of a state that is too large for one Secret.
    manifest: Option<Manifest>,
    /// The additional Secrets of a state that Terraform split.
    parts: Vec<String>,
    /// Whether the state, its journal or its history may not use the slot's active key.
    pub(super) needs_reencryption: bool,
}

/// The lock holder's handle to the state Secret.
pub(super) struct StateSecret {
    client: Client,
    slot: Slot,
    secret: GuardedSecret,
    api: Api<Secret>,
    /// The chunks of the stored state, if it has any.
    manifest: Option<Manifest>,
    /// The Secrets of a state that Terraform split, which are deleted after the next write.
    parts: Vec<String>,
    /// Whether re-encryption was needed when the Secret was claimed.
    pub(super) needs_reencryption: bool,
}

impl StateSecret {
    /// Claims the Secret, so that earlier lock holders can no longer write it, and reads the state. Does not create a
    /// missing Secret, because Terraform would list it as a workspace.
    pub(super) async fn claim(
        client: &Client,
        slot: &Slot,
        claimant: Claimant,
    ) -> StoreResult<(Self, Option<Vec<u8>>)> {
        let secret = GuardedSecret::claim(client, slot.namespace(), template(slot), claimant).await?;
        let loaded = read_state(client, slot, secret.secret()).await?;
        let exists = secret.exists();
        let mut state = Self {
            client: client.clone(),
            slot: slot.clone(),
            secret,
            api: slot.secrets(client),
            manifest: loaded.manifest,
            parts: loaded.parts,
            needs_reencryption: loaded.needs_reencryption,
        };
        if exists {
            state.sweep_leftovers().await;
        }
        Ok((state, loaded.bytes))
    }

    /// Deletes the unreferenced chunks of interrupted runs, and finds leftover Terraform parts to delete after the next
    /// write.
    async fn sweep_leftovers(&mut self) {
        let keep: Vec<&Manifest> = self.manifest.iter().collect();
        let swept = self.chunks().sweep_fenced(&keep, &self.secret).await;
        let parts = part_names(&self.api, &self.slot, Consistency::Cached).await;
        match swept.and(parts) {
            Ok(parts) if parts.len() > self.parts.len() => self.parts = parts,
            Ok(_) => {}
            Err(error) => tracing::warn!(%error, "failed to clean up state chunks left by earlier runs"),
        }
    }

    pub(super) fn exists(&self) -> bool {
        self.secret.exists()
    }

    /// The Secret as last seen.
    pub(super) fn secret(&self) -> &Secret {
        self.secret.secret()
    }

    /// The claimed state Secret. Writers of the history check it to detect that a later holder has taken over.
    pub(super) fn claimed(&self) -> &GuardedSecret {
        &self.secret
    }

    /// Creates the Secret if it does not exist.
    pub(super) async fn ensure_exists(&mut self, lock: &LockState) -> StoreResult<()> {
        if !self.secret.exists() {
            self.secret.update(|| lock.check(), |_| {}).await?;
        }
        Ok(())
    }

    fn chunks(&self) -> Chunks {
        chunks(&self.client, &self.slot)
    }

    /// The *replica record*, which identifies the versions of an external copy of the state that may be overwritten.
    pub(super) fn replica_record(&self) -> Option<String> {
        decrypt_annotation(&self.slot, self.secret(), REPLICA)
    }

    /// The edit that stores a replica record with the active key, or removes it.
    pub(super) fn replica_annotation(&self, record: Option<String>) -> StoreResult<AnnotationEdit> {
        let value = record.map(|text| encrypt_annotation(&self.slot, text));
        Ok((REPLICA, value.transpose()?))
    }

    /// Reads the stored state file again.
    pub(super) async fn read(&self) -> StoreResult<Option<Vec<u8>>> {
        Ok(read_state(&self.client, &self.slot, self.secret()).await?.bytes)
    }

    /// Writes the state and its annotations atomically. `saved` records how much of the journal this state includes.
    pub(super) async fn write(
        &mut self,
        lock: &LockState,
        bytes: &[u8],
        saved: &Checkpoint,
        annotations: &AnnotationEdits,
    ) -> StoreResult<()> {
        let encoded = encode(&self.slot, bytes)?;
        let had_chunks = self.manifest.is_some();
        lock.check()?;
        let (value, manifest) = blob::store(&self.chunks(), encoded, pointer_note(&self.slot)).await?;
        let value = ByteString(value);

        let mut format_edits = vec![
            (COVERED, Some(checkpoint_annotation(&self.slot, saved)?)),
            ("encoding", Some("gzip".to_owned())),
        ];
        // Without an active key, leave the encryption annotation as it is. After encryption is turned off, the journal
        // and the history may still need the key that it names.
        let (encryption, reference) = encryption_annotation(&self.slot);
        if reference.is_some() {
            format_edits.push((encryption, reference));
        }
        let change = |secret: &mut Secret| {
            secret
                .data
                .get_or_insert_default()
                .insert(KEY.to_owned(), value.clone());
            edit_annotations(secret, &format_edits);
            edit_annotations(secret, annotations);
        };
        self.secret.update(|| lock.check(), change).await?;

        self.manifest = manifest;
        if let Err(error) = self.delete_obsolete(had_chunks).await {
            // The state is saved, and a later write or run repeats the cleanup.
            tracing::warn!(%error, "failed to delete obsolete state chunks");
        }
        Ok(())
    }

    /// Sets annotations on the state, or removes them.
    pub(super) async fn set_annotations(
        &mut self,
        lock: &LockState,
        annotations: &AnnotationEdits,
    ) -> StoreResult<()> {
        self.secret
            .update(|| lock.check(), |secret| edit_annotations(secret, annotations))
            .await
    }

    /// Deletes the chunks and parts of earlier versions.
    async fn delete_obsolete(&mut self, had_chunks: bool) -> StoreResult<()> {
        if had_chunks || self.manifest.is_some() {
            let keep: Vec<&Manifest> = self.manifest.iter().collect();
            self.chunks().sweep_fenced(&keep, &self.secret).await?;
        }
        while let Some(name) = self.parts.last() {
            remove(&self.api, name).await?;
            self.parts.pop();
        }
        Ok(())
    }

    pub(super) async fn delete(mut self, lock: &LockState) -> StoreResult<()> {
        lock.check()?;
        while let Some(name) = self.parts.pop() {
            remove(&self.api, &name).await?;
        }
        self.secret.delete().await?;

        // An encrypted state that was moved here has its own copy of the keys, which is deleted with it.
        let copy = self.slot.moved_keys();
        if key_reference(&self.secret().metadata).is_some_and(|reference| reference.secret == copy) {
            remove(&self.api, &copy).await?;
        }
        self.chunks().sweep_fenced(&[], &self.secret).await
    }
}

/// The Secret before its first write.
pub(crate) fn template(slot: &Slot) -> Secret {
    let mut template = Secret {
        metadata: ObjectMeta {
            name: Some(slot.secret()),
            labels: Some(slot.labels()),
            annotations: Some(BTreeMap::from([("encoding".to_owned(), "gzip".to_owned())])),
            ..ObjectMeta::default()
        },
        type_: Some("Opaque".to_owned()),
        ..Secret::default()
    };
    edit_annotations(
        &mut template,
        &[encryption_annotation(slot), slot.workspace_annotation()],
    );
    template
}

pub(crate) fn edit_annotations(secret: &mut Secret, annotations: &AnnotationEdits) {
    for (key, value) in annotations {
        match value {
            Some(value) => annotate(secret, key, value),
            None => {
                secret.metadata.annotations.get_or_insert_default().remove(*key);
            }
        }
    }
}

/// The edit that names the slot's active key, or removes the annotation if no key is active.
pub(super) fn encryption_annotation(slot: &Slot) -> AnnotationEdit {
    let reference = slot.keyring().reference();
    (
        ENCRYPTION,
        reference.map(|reference| serde_json::json!(reference).to_string()),
    )
}

/// Explains the pointer to a user who finds it in the Secret.
pub(crate) fn pointer_note(slot: &Slot) -> String {
    format!(
        "This state is larger than one Secret and is kept in chunks by Ashlar. Terraform cannot read it: \
         export it with `{}` first.",
        slot.pull_command()
    )
}

/// The chunks of the state. They have no owner reference: after a restore, it would name a UID that no longer exists, and
/// the garbage collector would delete them.
pub(crate) fn chunks(client: &Client, slot: &Slot) -> Chunks {
    Chunks::new(client, slot.namespace(), slot.chunk_group("state"), None)
}

/// Reads the state that this Secret holds or points at.
pub(crate) async fn read_state(client: &Client, slot: &Slot, secret: &Secret) -> StoreResult<StoredState> {
    let object = slot.describe("Secret", &slot.secret());
    let keyring = slot.keyring();
    let names_active_key = key_reference(&secret.metadata) == keyring.reference();
    let is_reencrypting = annotation(secret, REENCRYPTING).is_some();
    let mut loaded = StoredState {
        bytes: None,
        manifest: None,
        parts: Vec::new(),
        needs_reencryption: !names_active_key || is_reencrypting,
    };
    let Some(first) = secret.data.as_ref().and_then(|data| data.get(KEY)) else {
        return Ok(loaded);
    };

    let (stored, manifest) = blob::load(&chunks(client, slot), &object, &first.0).await?;
    loaded.needs_reencryption |= !keyring.is_current(&stored);
    let decoded = decode(slot, &object, &stored);
    let may_be_first_part = decoded.is_err() && manifest.is_none() && !is_encrypted(&stored);
    if !may_be_first_part {
        return Ok(StoredState {
            bytes: Some(decoded?),
            manifest,
            ..loaded
        });
    }

    // Terraform splits a large state into parts, which can only be decompressed together.
    let api = slot.secrets(client);
    let parts = part_names(&api, slot, Consistency::Current).await?;
    let mut pieces = vec![first.0.clone()];
    for name in &parts {
        let part = with_retries(Verb::Read, &slot.describe("Secret", name), || api.get(name)).await?;
        pieces.push(into_entry(part, KEY));
    }
    let bytes =
        decompress(&pieces, slot.max_bytes()).map_err(|reason| StoreError::unusable(object, reason))?;
    Ok(StoredState {
        bytes: Some(bytes),
        parts,
        ..loaded
    })
}

/// The checkpoint of Ashlar's last save. Another tool may have replaced the state since then.
pub(crate) fn checkpoint(slot: &Slot, secret: &Secret) -> Option<Checkpoint> {
    let text = decrypt_annotation(slot, secret, COVERED)?;
    let (covered, state) = text.split_once(' ')?;
    Some(Checkpoint {
        state: state.to_owned(),
        covered: covered.parse().ok()?,
    })
}

fn checkpoint_annotation(slot: &Slot, saved: &Checkpoint) -> StoreResult<String> {
    encrypt_annotation(slot, format!("{} {}", saved.covered, saved.state))
}

/// Reads an annotation that may be encrypted. An encrypted one is hexadecimal, which the plain texts never are.
pub(crate) fn decrypt_annotation(slot: &Slot, secret: &Secret, key: &str) -> Option<String> {
    let text = annotation(secret, key)?;
    let Ok(encrypted) = hex::decode(text) else {
        return Some(text.to_owned());
    };
    let decrypted = slot
        .keyring()
        .decrypt(Content::Annotation, key, &encrypted)
        .ok()?;
    String::from_utf8(decrypted.into()).ok()
}

/// Encrypts the text of an annotation if the slot has an active key. Even the digest of an encrypted state needs this,
/// because it could confirm a guess of the content.
fn encrypt_annotation(slot: &Slot, text: String) -> StoreResult<String> {
    let value = slot.keyring().encrypt(Content::Annotation, text.clone().into())?;
    Ok(if is_encrypted(&value) {
        hex::encode(value)
    } else {
        text
    })
}

/// Compresses a state file, and encrypts it if the slot has an active key.
pub(super) fn encode(slot: &Slot, bytes: &[u8]) -> StoreResult<Vec<u8>> {
    slot.keyring().encrypt(Content::State, compress(bytes))
}

pub(crate) fn decode(slot: &Slot, object: &str, stored: &[u8]) -> StoreResult<Vec<u8>> {
    let compressed = slot.keyring().decrypt(Content::State, object, stored)?;
    decompress(&[compressed], slot.max_bytes()).map_err(|reason| StoreError::unusable(object, reason))
}

/// How recent a list must be.
#[derive(Clone, Copy)]
enum Consistency {
    Current,
    /// From the API server's cache, which may be slightly outdated.
    Cached,
}

/// The names of Terraform's additional parts, in order.
async fn part_names(api: &Api<Secret>, slot: &Slot, consistency: Consistency) -> StoreResult<Vec<String>> {
    let params = ListParams::default().labels(&slot.selector());
    let params = match consistency {
        Consistency::Current => params,
        Consistency::Cached => params.match_any(),
    };
    let names = list_names(api, &params).await?.into_iter();

    let mut numbered: Vec<(u32, String)> = names.filter_map(|name| Some((slot.part(&name)?, name))).collect();
    numbered.sort();
    Ok(numbered.into_iter().map(|(_, name)| name).collect())
}
