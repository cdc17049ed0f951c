//! Derives the encryption keys of the state. It does no I/O.
//!
//! The keys come from the Secret that `spec.state.encryption` names. The operator also stores a *copy* of the keys,
//! because the state may still need a key that the Secret no longer has.

use std::collections::BTreeMap;

use ashlar_api::{InputKind, StateEncryption};
use ashlar_store::kube::Keyring;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;
use sha2::{Digest, Sha256};

use super::objects::ReferencedObjects;

/// The entries of a key Secret. A stored format.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct KeySet {
    /// The UID of the Workspace that read the keys.
    reader: String,
    /// The name of the Secret.
    secret: String,
    /// The name of the key that encrypts. The other keys only decrypt.
    pub active: Option<String>,
    /// The keys, by name.
    entries: BTreeMap<String, ByteBuf>,
}

impl KeySet {
    /// Reads and validates the keys in the Secret that `encryption` names. `reader` is the UID of the Workspace.
    pub fn of(
        encryption: &StateEncryption,
        reader: &str,
        objects: Result<&ReferencedObjects, String>,
    ) -> Result<Self, String> {
        let objects = objects?;
        if let Some(error) = &objects.identity_error {
            return Err(error.to_string());
        }

        let name = &encryption.secret_ref.name;
        let data = objects
            .get(InputKind::Secret, name)
            .map_err(|error| error.to_string())?;
        let set = Self {
            reader: reader.to_owned(),
            secret: name.clone(),
            active: encryption.active_key.clone(),
            entries: data
                .iter()
                .map(|(name, key)| (name.clone(), key.clone().into()))
                .collect(),
        };

        set.keyring()
            .map_err(|problem| format!("{} {problem}.", objects.describe(InputKind::Secret, name)))?;
        Ok(set)
    }

    pub fn decode(bytes: &[u8]) -> Option<Self> {
        rmp_serde::from_slice(bytes).ok()
    }

    /// Whether the Workspace with the UID `reader` may use this stored copy. It may if it created the copy, or if it is
    /// allowed to read the Secret that the keys came from.
    ///
    /// `permitted` is the name of the key Secret in the Workspace's spec, or `None` if the Workspace may not read that
    /// Secret.
    pub(crate) fn is_for(&self, reader: &str, permitted: Option<&str>) -> bool {
        self.reader == reader || permitted == Some(&*self.secret)
    }

    /// Adds the keys that only `earlier` has, for decryption only.
    pub(crate) fn with_retired(mut self, earlier: &Self) -> Self {
        for key in earlier.entries.values() {
            if !self.entries.values().any(|own| own == key) {
                let name = format!("retired-{}", hex::encode(&Sha256::digest(key)[..4]));
                self.entries.insert(name, key.clone());
            }
        }
        self
    }

    pub fn keyring(&self) -> Result<Keyring, String> {
        Keyring::new(&self.secret, &self.entries(), self.active.as_deref())
    }

    pub fn entries(&self) -> BTreeMap<String, Vec<u8>> {
        let entries = self.entries.iter();
        entries.map(|(name, key)| (name.clone(), key.to_vec())).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERSION_1: &[u8] =
        b"\x84\xa6reader\xa1u\xa6secret\xa1s\xa6active\xa1a\xa7entries\x81\xa1a\xc4\x01v";

    #[test]
    fn a_stored_key_survives_its_replacement_but_is_not_for_every_workspace() {
        let earlier = KeySet::decode(VERSION_1).unwrap();
        let mut current = earlier.clone();
        current.entries.insert("a".to_owned(), b"w".to_vec().into());
        let merged = current.clone().with_retired(&earlier).with_retired(&earlier);
        assert_eq!(Vec::from_iter(merged.entries.values().map(|key| key[0])), b"wv");
        assert!(earlier.is_for("u", None) && earlier.is_for("other", Some(&current.secret)));
        current.secret = "own".to_owned();
        assert!(!earlier.is_for("other", Some(&current.secret)) && !earlier.is_for("other", None));
    }
}
