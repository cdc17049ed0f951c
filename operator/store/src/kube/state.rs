//! The state in Secrets: exactly as Terraform's backend has it, or, when it is too large for one Secret, in chunks.
//!
//! Chunks are pointed at from the very place where Terraform keeps the state, and by something that is no gzip stream:
//! Terraform then fails at once instead of finding no state and making everything anew, and what its `state push` writes
//! replaces the pointer. What Terraform wrote in several parts is read, and written back as ours.

use std::collections::BTreeMap;

use ::kube::{Api, Client, api::ListParams};
use k8s_openapi::{ByteString, api::core::v1::Secret, apimachinery::pkg::apis::meta::v1::ObjectMeta};

use super::{
    blob,
    call::{Fault, call, persist},
    chunks::{Chunks, Manifest},
    encryption::{Content, is_encrypted},
    guarded::{Claimant, Guarded, annotate, annotation},
    gzip::{pack, unpack},
    lease::Shared,
    names::{COVERED, ENCRYPTION, REENCRYPTING, Slot},
    stored_keys::key_reference,
};
use crate::recovery::Saved;

pub(super) const KEY: &str = "tfstate";

/// Annotations to set or, without a value, to remove.
pub(super) type Notes<'a> = [(&'a str, Option<String>)];

/// What was found of a state.
pub(super) struct Found {
    /// The state file; `None` if there is none yet.
    pub(super) bytes: Option<Vec<u8>>,
    /// The chunks it is in.
    manifest: Option<Manifest>,
    /// Further Secrets that Terraform wrote.
    parts: Vec<String>,
    /// Whether the state, its journal or its history may not use the slot's active key.
    pub(super) needs_reencryption: bool,
}

/// The state as its one writer has it.
pub(super) struct StateSecret {
    client: Client,
    slot: Slot,
    secret: Guarded,
    api: Api<Secret>,
    manifest: Option<Manifest>,
    parts: Vec<String>,
    /// As of the claim.
    pub(super) needs_reencryption: bool,
}

impl StateSecret {
    /// Claims the state, if there is one, and reads it. A run that only looks leaves nothing behind: Terraform takes any
    /// such Secret for a workspace.
    pub(super) async fn claim(
        client: &Client,
        slot: &Slot,
        claimant: Claimant,
    ) -> Result<(Self, Option<Vec<u8>>), Fault> {
        let secret = Guarded::claim(client, slot.namespace(), template(slot), claimant).await?;
        let found = find(client, slot, secret.secret()).await?;
        let exists = secret.exists();
        let api = Api::namespaced(client.clone(), slot.namespace());
        let (client, slot) = (client.clone(), slot.clone());
        let mut state = Self {
            client,
            slot,
            secret,
            api,
            manifest: found.manifest,
            parts: found.parts,
            needs_reencryption: found.needs_reencryption,
        };
        if exists {
            state.find_remains().await;
        }
        Ok((state, found.bytes))
    }

    /// What runs that broke off left behind: chunks that nothing names go now, parts after the next write.
    async fn find_remains(&mut self) {
        let keep: Vec<&Manifest> = self.manifest.iter().collect();
        let swept = self.chunks().sweep_fenced(&keep, &self.secret).await;
        let parts = part_names(&self.api, &self.slot, true).await;
        match swept.and(parts) {
            Ok(parts) if parts.len() > self.parts.len() => self.parts = parts,
            Ok(_) => {}
            Err(error) => tracing::warn!(%error, "failed to clean up state chunks left by earlier runs"),
        }
    }

    /// Is there one?
    pub(super) fn exists(&self) -> bool {
        self.secret.exists()
    }

    /// The Secret as last seen.
    pub(super) fn secret(&self) -> &Secret {
        self.secret.secret()
    }

    /// The claim, which also fences the writes of the history.
    pub(super) fn claimed(&self) -> &Guarded {
        &self.secret
    }

    /// Creates the Secret if it does not exist.
    pub(super) async fn ensure(&mut self, lock: &Shared) -> Result<(), Fault> {
        if !self.secret.exists() {
            self.secret.update(|| lock.check(), |_| {}).await?;
        }
        Ok(())
    }

    fn chunks(&self) -> Chunks {
        chunks(&self.client, &self.slot)
    }

    /// Reads the stored state file again.
    pub(super) async fn read(&self) -> Result<Option<Vec<u8>>, Fault> {
        Ok(find(&self.client, &self.slot, self.secret()).await?.bytes)
    }

    /// Writes the state and its annotations atomically.
    pub(super) async fn write(
        &mut self,
        lock: &Shared,
        bytes: &[u8],
        saved: &Saved,
        notes: &Notes<'_>,
    ) -> Result<(), Fault> {
        let encoded = encode(&self.slot, bytes)?;
        let had_chunks = self.manifest.is_some();
        lock.check()?;
        let (value, manifest) = blob::store(&self.chunks(), encoded, pointer_note(&self.slot)).await?;
        let value = ByteString(value);
        let mut own = vec![
            (COVERED, Some(covered_note(&self.slot, saved)?)),
            ("encoding", Some("gzip".to_owned())),
        ];
        // After decrypting, the journal and history still need the key.
        own.extend(Some(encryption_note(&self.slot)).filter(|(_, reference)| reference.is_some()));
        let change = |secret: &mut Secret| {
            secret
                .data
                .get_or_insert_default()
                .insert(KEY.to_owned(), value.clone());
            apply_notes(secret, &own);
            apply_notes(secret, notes);
        };
        self.secret.update(|| lock.check(), change).await?;
        self.manifest = manifest;
        if let Err(error) = self.tidy(had_chunks).await {
            // The state is saved; what is left over is found again by the next write.
            tracing::warn!(%error, "failed to delete obsolete state chunks");
        }
        Ok(())
    }

    /// Sets annotations on the state, or removes them.
    pub(super) async fn note(&mut self, lock: &Shared, notes: &Notes<'_>) -> Result<(), Fault> {
        self.secret
            .update(|| lock.check(), |secret| apply_notes(secret, notes))
            .await
    }

    /// Removes what the state is no longer in.
    async fn tidy(&mut self, had_chunks: bool) -> Result<(), Fault> {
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

    /// Removes the state for good.
    pub(super) async fn delete(mut self, lock: &Shared) -> Result<(), Fault> {
        lock.check()?;
        while let Some(name) = self.parts.pop() {
            remove(&self.api, &name).await?;
        }
        self.secret.delete().await?;
        let copy = self.slot.moved_keys();
        if key_reference(&self.secret().metadata).is_some_and(|reference| reference.secret == copy) {
            remove(&self.api, &copy).await?;
        }
        self.chunks().sweep_fenced(&[], &self.secret).await
    }
}

/// The Secret before its first write.
pub(super) fn template(slot: &Slot) -> Secret {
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
    apply_notes(&mut template, &[encryption_note(slot)]);
    template
}

pub(super) fn apply_notes(secret: &mut Secret, notes: &Notes<'_>) {
    for (key, value) in notes {
        match value {
            Some(value) => annotate(secret, key, value),
            None => drop(secret.metadata.annotations.get_or_insert_default().remove(*key)),
        }
    }
}

pub(super) fn encryption_note(slot: &Slot) -> (&'static str, Option<String>) {
    let reference = slot.keyring().reference();
    (
        ENCRYPTION,
        reference.map(|reference| serde_json::json!(reference).to_string()),
    )
}

pub(super) fn pointer_note(slot: &Slot) -> String {
    format!(
        "This state is larger than one Secret and is kept in chunks by Ashlar. Terraform cannot read it: \
         export it with `{}` first.",
        slot.pulled_by()
    )
}

pub(super) async fn remove(api: &Api<Secret>, name: &str) -> Result<(), Fault> {
    match call(
        "delete",
        format!("Secret {name}"),
        api.delete(name, &Default::default()),
    )
    .await
    {
        Err(fault) if !fault.is_not_found() => Err(fault),
        _ => Ok(()),
    }
}

/// Chunks have no owner. After a restore, an owner reference would name a UID that no longer exists, and the garbage collector
/// would delete them.
pub(super) fn chunks(client: &Client, slot: &Slot) -> Chunks {
    Chunks::new(client, slot.namespace(), slot.chunks("state"), None)
}

/// Reads the state that this Secret holds or points at.
pub(super) async fn find(client: &Client, slot: &Slot, secret: &Secret) -> Result<Found, Fault> {
    let what = slot.tell("Secret", &slot.secret());
    let damaged = |why: &str| Fault::damaged(&what, why);
    let keyring = slot.keyring();
    let is_marked =
        key_reference(&secret.metadata) == keyring.reference() && annotation(secret, REENCRYPTING).is_none();
    let mut found = Found {
        bytes: None,
        manifest: None,
        parts: Vec::new(),
        needs_reencryption: !is_marked,
    };
    let Some(first) = secret.data.as_ref().and_then(|data| data.get(KEY)) else {
        return Ok(found);
    };
    let (stored, manifest) = blob::load(&chunks(client, slot), &what, &first.0).await?;
    found.needs_reencryption |= !keyring.is_current(&stored);
    let decoded = decode(slot, &what, &stored);
    // Otherwise, this may be the first of several parts that Terraform wrote.
    if decoded.is_ok() || manifest.is_some() || is_encrypted(&stored) {
        return Ok(Found {
            bytes: Some(decoded?),
            manifest,
            ..found
        });
    }
    let api = Api::namespaced(client.clone(), slot.namespace());
    let parts = part_names(&api, slot, false).await?;
    let mut pieces = vec![first.0.clone()];
    for name in &parts {
        let part = persist("read", &slot.tell("Secret", name), || api.get(name)).await?;
        pieces.push(
            part.data
                .and_then(|mut data| data.remove(KEY))
                .unwrap_or_default()
                .0,
        );
    }
    let bytes = unpack(&pieces, slot.largest()).map_err(|why| damaged(&why))?;
    Ok(Found {
        bytes: Some(bytes),
        parts,
        ..found
    })
}

/// What was noted when Ashlar wrote the state last: perhaps of one that someone else has replaced since.
pub(super) fn saved(slot: &Slot, secret: &Secret) -> Option<Saved> {
    let text = annotation(secret, COVERED)?;
    let text = match hex::decode(text) {
        Ok(encrypted) => String::from_utf8(
            slot.keyring()
                .decrypt(Content::Annotation, COVERED, &encrypted)
                .ok()?
                .into(),
        )
        .ok()?,
        Err(_) => text.to_owned(),
    };
    let (covered, state) = text.split_once(' ')?;
    Some(Saved {
        state: state.to_owned(),
        covered: covered.parse().ok()?,
    })
}

/// The digest of an encrypted state is encrypted too, because it could confirm a guess of the content.
fn covered_note(slot: &Slot, saved: &Saved) -> Result<String, Fault> {
    let text = format!("{} {}", saved.covered, saved.state);
    let value = slot.keyring().encrypt(Content::Annotation, text.clone().into())?;
    Ok(if is_encrypted(&value) {
        hex::encode(value)
    } else {
        text
    })
}

/// Compresses a state file, and encrypts it if the slot has an active key.
pub(super) fn encode(slot: &Slot, bytes: &[u8]) -> Result<Vec<u8>, Fault> {
    slot.keyring().encrypt(Content::State, pack(bytes))
}

pub(super) fn decode(slot: &Slot, what: &str, stored: &[u8]) -> Result<Vec<u8>, Fault> {
    let compressed = slot.keyring().decrypt(Content::State, what, stored)?;
    unpack(&[compressed], slot.largest()).map_err(|why| Fault::damaged(what, why))
}

/// The names of Terraform's further parts, in order; `cached` ones may be a moment old.
async fn part_names(api: &Api<Secret>, slot: &Slot, cached: bool) -> Result<Vec<String>, Fault> {
    let what = format!("Secrets in {}", slot.namespace());
    let params = ListParams::default().labels(&slot.selector());
    let params = if cached { params.match_any() } else { params };
    let found = persist("list", &what, || api.list_metadata(&params)).await?;
    let names = found.items.into_iter().filter_map(|object| object.metadata.name);
    let mut numbered: Vec<(u32, String)> = names.filter_map(|name| Some((slot.part(&name)?, name))).collect();
    numbered.sort();
    Ok(numbered.into_iter().map(|(_, name)| name).collect())
}
