//! Copies a state and its journal without interpreting them, because they are encrypted or unreadable.
//!
//! A large state or journal is stored in *chunks*, which are further Secrets that its own Secret lists. The chunks are
//! normally read, and written again under the names of the target.
//!
//! If they cannot be read, the Secret that lists them is copied as it is, so the copy is as unreadable as the original.
//! The chunks that still exist are then copied to Secrets named `ashlar-unreadable-*`.

use ::kube::{Client, api::ObjectMeta};
use k8s_openapi::{ByteString, api::core::v1::Secret};

use super::{
    held,
    keys::{SpareKeys, copy_key_copy, copy_keys},
};
use crate::kube::{
    api::{listing, request::StoreResult},
    encryption::{KeyReference, is_encrypted},
    lease::Lock,
    names::{
        COVERED, ENCRYPTION, GROUP, MOVED_FROM, OPERATIONS, OWNER, RECORD, REENCRYPTING, STARTED_PLAN, Slot,
        UNCERTAIN, short_hash,
    },
    secrets::{
        blob,
        chunks::split,
        companion::{companion, read, write},
        guarded::{Claimant, GuardedSecret, annotate, annotation},
    },
    states::{gzip::compress, journal, state, stored_keys::key_reference},
};

/// The annotations that every moved state gets: those copied from `original`, and the one that names its origin.
pub(super) fn moved_annotations(original: &ObjectMeta) -> Vec<(&'static str, Option<String>)> {
    let value = |key| original.annotations.as_ref()?.get(key).cloned();
    let mut annotations = Vec::from([OWNER, STARTED_PLAN, RECORD, OPERATIONS].map(|key| (key, value(key))));
    annotations.push((MOVED_FROM, Some(origin(original))));
    annotations
}

fn origin(original: &ObjectMeta) -> String {
    let namespace = original.namespace.as_deref().unwrap_or_default();
    format!("{namespace}/{}", held::name(original))
}

/// Copies the Secret `name` to the state that `lock` protects, without decoding it.
///
/// `name` is either the Secret of the state `from`, or a duplicate of that Secret, such as a user's backup. The journal
/// is copied only in the first case, because a duplicate has none.
///
/// The keys are copied first, so that the moved state is never without them.
pub(super) async fn copy(
    client: &Client,
    from: &Slot,
    name: &str,
    lock: &Lock,
    spare: &SpareKeys,
) -> StoreResult<()> {
    let Some(original) = read(client, from, name).await? else {
        return Ok(());
    };
    let to = lock.slot();
    let is_state_secret = name == from.secret();

    let mut reference = key_reference(&original.metadata);
    if let Some(reference) = &mut reference {
        copy_keys(client, from, to, reference, spare).await?;
        if is_state_secret {
            // The operator has its own encrypted copy of the keys, with which the Workspace's destroy continues.
            copy_key_copy(client, from, to).await?;
        }
        reference.secret = to.moved_keys();
    }

    if is_state_secret && let Some(journal) = read(client, from, &from.journal()).await? {
        copy_journal(client, from, lock, &journal).await?;
    }
    copy_state(client, from, lock, &original, reference).await
}

/// Copies a journal Secret. Its *rolled* lines, the older ones that were moved into chunks, are written to new chunks
/// of the target.
async fn copy_journal(client: &Client, from: &Slot, lock: &Lock, original: &Secret) -> StoreResult<()> {
    let to = lock.slot();
    let shared = lock.shared();
    let mut target = claim(client, lock, journal::template(to)).await?;

    let mut data = original.data.clone().unwrap_or_default();
    if let Some(list) = data.get_mut(journal::ROLLED) {
        match load_rolled(client, from, original).await {
            Ok(segments) => {
                let mut rolled = Vec::new();
                for segment in &segments {
                    rolled.push(journal::chunks(client, to).put(&split(segment)).await?);
                }
                list.0 = serde_json::json!(rolled).to_string().into();
            }
            Err(error) if error.is_unreadable() => {
                let selector = format!("{GROUP}={}", from.chunk_group("journal"));
                copy_parts(client, from, to, &selector).await?;
            }
            Err(error) => return Err(error),
        }
    }

    target
        .update(|| shared.check(), |secret| secret.data = Some(data.clone()))
        .await
}

/// The rolled segments of a journal, as they are stored.
async fn load_rolled(client: &Client, from: &Slot, original: &Secret) -> StoreResult<Vec<Vec<u8>>> {
    let mut segments = Vec::new();
    for manifest in journal::rolled(from, original)? {
        segments.push(journal::chunks(client, from).get(&manifest).await?.concat());
    }
    Ok(segments)
}

/// Copies a state Secret and its chunks. `reference` names the key of an encrypted state at the target.
async fn copy_state(
    client: &Client,
    from: &Slot,
    lock: &Lock,
    original: &Secret,
    reference: Option<KeyReference>,
) -> StoreResult<()> {
    let to = lock.slot();
    let shared = lock.shared();
    let mut target = claim(client, lock, state::template(to)).await?;

    let mut data = original.data.clone().unwrap_or_default();
    if let Some(ByteString(value)) = data.get_mut(state::KEY) {
        let loaded = load_state(client, from, original, value).await;
        match loaded {
            Ok(stored) => {
                let chunks = state::chunks(client, to);
                let (entry, _) = blob::store(&chunks, stored, state::pointer_note(to)).await?;
                *value = entry;
            }
            Err(error) if error.is_unreadable() => {
                let selector = if blob::is_pointer(value) {
                    format!("{GROUP}={}", from.chunk_group("state"))
                } else {
                    from.selector()
                };
                copy_parts(client, from, to, &selector).await?;
            }
            Err(error) => return Err(error),
        }
    }

    let mut annotations = moved_annotations(&original.metadata);
    annotations.extend(
        [COVERED, UNCERTAIN, REENCRYPTING].map(|key| (key, annotation(original, key).map(str::to_owned))),
    );
    let reference = reference.map(|reference| serde_json::json!(reference).to_string());
    annotations.push((ENCRYPTION, reference));

    let change = |secret: &mut Secret| {
        secret.data = Some(data.clone());
        state::edit_annotations(secret, &annotations);
    };
    target.update(|| shared.check(), change).await
}

/// The compressed or encrypted state that `value` holds or points to.
async fn load_state(client: &Client, from: &Slot, original: &Secret, value: &[u8]) -> StoreResult<Vec<u8>> {
    let object = from.describe("Secret", held::name(&original.metadata));
    let (stored, _) = blob::load(&state::chunks(client, from), &object, value).await?;
    if is_encrypted(&stored) || state::decode(from, &object, &stored).is_ok() {
        return Ok(stored);
    }

    // The data may be only the first part of a state that Terraform split across Secrets.
    let joined = state::read_state(client, from, original).await?;
    Ok(compress(&joined.bytes.unwrap_or_default()))
}

/// Copies the Secrets that match `selector` and belong to a state: Ashlar's chunks, journals and key copies, and the
/// `-part-N` Secrets of a state that Terraform split.
async fn copy_parts(client: &Client, from: &Slot, to: &Slot, selector: &str) -> StoreResult<()> {
    for metadata in listing::list(client, from.namespace(), selector).await? {
        let name = held::name(&metadata);
        if (held::is_part(&metadata) || from.part(name).is_some())
            && let Some(part) = read(client, from, name).await?
        {
            let target = format!("ashlar-unreadable-{}", short_hash(&[to.suffix(), name]));
            let mut copy = companion(to, &target, part.data);
            annotate(&mut copy, MOVED_FROM, origin(&metadata));
            write(client, to, copy).await?;
        }
    }
    Ok(())
}

/// Claims a Secret of the target, so that earlier lock holders can no longer write it.
///
/// The caller may already have tried to merge the journal into the state, and written the Secret under this lock.
/// `is_new` is therefore false. Otherwise, the claim would mistake that write for another holder's, and fail.
async fn claim(client: &Client, lock: &Lock, template: Secret) -> StoreResult<GuardedSecret> {
    let claimant = Claimant {
        fence: lock.shared().fence(),
        is_new: false,
    };
    GuardedSecret::claim(client, lock.slot().namespace(), template, claimant).await
}
