//! Copies the keys of an encrypted state, which would be deleted with its namespace.
//!
//! There are two Secrets to copy. The *key Secret* is the user's own, which the state's annotation names. The *key
//! copy* is the operator's encrypted backup of it. *Spare keys* come from the caller, and replace keys that a user has
//! removed from the key Secret.

use std::collections::BTreeMap;

use ::kube::Client;
use k8s_openapi::ByteString;

use crate::kube::{
    api::request::StoreResult,
    encryption::KeyReference,
    names::{Slot, short_hash},
    secrets::companion::{companion, read, write},
};

/// Previous encryption keys of a state, by the name of their entry in the key Secret.
pub type SpareKeys = BTreeMap<String, Vec<u8>>;

/// Writes the entries of the key Secret, and the spare keys that it lacks, to [`Slot::moved_keys`].
pub(super) async fn copy_keys(
    client: &Client,
    from: &Slot,
    to: &Slot,
    reference: &KeyReference,
    spare: &SpareKeys,
) -> StoreResult<()> {
    let live = read(client, from, &reference.secret).await?;
    let entries = add_missing_keys(live.and_then(|secret| secret.data).unwrap_or_default(), spare);
    if entries.is_empty() {
        return Ok(());
    }
    write(client, to, companion(to, &to.moved_keys(), Some(entries))).await
}

/// Copies the operator's encrypted copy of the keys, with which the Workspace's destroy continues.
pub(super) async fn copy_key_copy(client: &Client, from: &Slot, to: &Slot) -> StoreResult<()> {
    match read(client, from, &from.key_copy()).await? {
        Some(original) => write(client, to, companion(to, &to.key_copy(), original.data)).await,
        None => Ok(()),
    }
}

/// Adds each key in `spare` that `entries` lacks. If another key already has its name, the spare key gets a new name.
/// That is safe because keys are looked up by fingerprint.
fn add_missing_keys(
    mut entries: BTreeMap<String, ByteString>,
    spare: &SpareKeys,
) -> BTreeMap<String, ByteString> {
    for (name, key) in spare {
        if entries.values().any(|entry| entry.0 == *key) {
            continue;
        }

        let mut name = name.clone();
        while entries.contains_key(&name) {
            name = format!("retired-{}", short_hash(&[&name]));
        }
        entries.insert(name, ByteString(key.clone()));
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_key_is_lost_or_repeated() {
        let live = [("same", 1), ("renamed", 2), ("overwritten", 3)];
        let spare = [("same", 1), ("original", 2), ("overwritten", 4), ("removed", 5)];
        let merged = add_missing_keys(
            live.map(|(name, key)| (name.to_owned(), ByteString(vec![key])))
                .into(),
            &spare.map(|(name, key)| (name.to_owned(), vec![key])).into(),
        );
        let mut keys = Vec::from_iter(merged.values().map(|key| key.0[0]));
        keys.sort_unstable();
        assert_eq!(keys, [1, 2, 3, 4, 5]);
        assert_eq!((merged["overwritten"].0[0], merged["removed"].0[0]), (3, 5));
    }
}
