//! Copies an encrypted state and its journal without decrypting them, because the key may already be deleted.

use std::collections::BTreeMap;

use ::kube::{Api, Client, api::ObjectMeta};
use k8s_openapi::{ByteString, api::core::v1::Secret};

use crate::kube::{
    blob,
    call::{Fault, as_ashlar, persist},
    chunks::split,
    encryption::{KeyReference, is_encrypted},
    guarded::{Claimant, Guarded, annotation},
    gzip::pack,
    journal,
    lease::Lock,
    names::{BEGUN, COVERED, ENCRYPTION, OPERATIONS, OWNER, RECORD, REENCRYPTING, Slot, UNCERTAIN, ours},
    state,
    stored_keys::key_secret,
};

/// The namespace and name of the Secret that a state was moved from.
const MOVED_FROM: &str = "ashlar.dev/moved-from";

/// The annotations of any moved state.
pub(super) fn moved_notes(from: &Slot, original: &ObjectMeta) -> Vec<(&'static str, Option<String>)> {
    let value = |key| original.annotations.as_ref()?.get(key).cloned();
    let mut notes = Vec::from([OWNER, BEGUN, RECORD, OPERATIONS].map(|key| (key, value(key))));
    notes.push((
        MOVED_FROM,
        Some(format!("{}/{}", from.namespace(), from.secret())),
    ));
    notes
}

pub(super) fn claimant(lock: &Lock) -> Claimant {
    Claimant {
        fence: lock.shared().fence(),
        is_new: true,
    }
}

/// Also copies the key Secret if it exists, since it would be deleted with its namespace.
pub(super) async fn copy(
    client: &Client,
    from: &Slot,
    lock: &Lock,
    mut reference: KeyReference,
) -> Result<(), Fault> {
    if let Some(keys) = key_secret(client, from, &reference).await? {
        copy_keys(client, lock.slot(), keys).await?;
    }
    reference.secret = lock.slot().moved_keys();
    if let Some(original) = read(client, from, &from.journal()).await? {
        copy_journal(client, from, lock, &original).await?;
    }
    match read(client, from, &from.secret()).await? {
        Some(original) => copy_state(client, from, lock, &original, &reference).await,
        None => Ok(()),
    }
}

async fn read(client: &Client, slot: &Slot, name: &str) -> Result<Option<Secret>, Fault> {
    let api: Api<Secret> = Api::namespaced(client.clone(), slot.namespace());
    persist("read", &slot.tell("Secret", name), || api.get_opt(name)).await
}

async fn copy_keys(client: &Client, to: &Slot, keys: Secret) -> Result<(), Fault> {
    let mut copy = Secret {
        metadata: ours(&to.moved_keys(), None),
        data: keys.data,
        ..Secret::default()
    };
    let labels = copy.metadata.labels.get_or_insert_default();
    labels.insert("tfstateSecretSuffix".to_owned(), to.suffix().to_owned());
    let (api, params) = (
        Api::<Secret>::namespaced(client.clone(), to.namespace()),
        as_ashlar(),
    );
    let (name, what) = (to.moved_keys(), to.tell("Secret", &to.moved_keys()));
    match persist("create", &what, || api.create(&params, &copy)).await {
        Err(error) if error.is_conflict() => persist("write", &what, || api.replace(&name, &params, &copy))
            .await
            .map(drop),
        result => result.map(drop),
    }
}

async fn copy_journal(client: &Client, from: &Slot, lock: &Lock, original: &Secret) -> Result<(), Fault> {
    let (to, shared) = (lock.slot(), lock.shared());
    let mut target = Guarded::claim(client, to.namespace(), journal::template(to), claimant(lock)).await?;
    let mut rolled = Vec::new();
    for manifest in journal::rolled(from, original)? {
        let stored = journal::chunks(client, from).get(&manifest).await?.concat();
        rolled.push(journal::chunks(client, to).put(&split(&stored)).await?);
    }
    let mut data = original.data.clone().unwrap_or_default();
    if let Some(list) = data.get_mut(journal::ROLLED) {
        list.0 = serde_json::json!(rolled).to_string().into();
    }
    target
        .update(|| shared.check(), |secret| secret.data = Some(data.clone()))
        .await
}

async fn copy_state(
    client: &Client,
    from: &Slot,
    lock: &Lock,
    original: &Secret,
    reference: &KeyReference,
) -> Result<(), Fault> {
    let (to, shared) = (lock.slot(), lock.shared());
    let mut target = Guarded::claim(client, to.namespace(), state::template(to), claimant(lock)).await?;
    let mut data = BTreeMap::new();
    if let Some(value) = original.data.as_ref().and_then(|data| data.get(state::KEY)) {
        let what = from.tell("Secret", &from.secret());
        let (mut stored, _) = blob::load(&state::chunks(client, from), &what, &value.0).await?;
        // A state that is not encrypted yet may be in several parts that Terraform wrote.
        if !is_encrypted(&stored) {
            stored = pack(
                &state::find(client, from, original)
                    .await?
                    .bytes
                    .unwrap_or_default(),
            );
        }
        let (value, _) = blob::store(&state::chunks(client, to), stored, state::pointer_note(to)).await?;
        data.insert(state::KEY.to_owned(), ByteString(value));
    }
    let mut notes = moved_notes(from, &original.metadata);
    notes.extend(
        [COVERED, UNCERTAIN, REENCRYPTING].map(|key| (key, annotation(original, key).map(str::to_owned))),
    );
    notes.push((ENCRYPTION, Some(serde_json::json!(reference).to_string())));
    let change = |secret: &mut Secret| {
        secret.data = Some(data.clone());
        state::apply_notes(secret, &notes);
    };
    target.update(|| shared.check(), change).await
}
