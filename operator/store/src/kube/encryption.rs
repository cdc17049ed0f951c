//! Encrypts states, journals and history with keys that a user supplies. Pure.
//!
//! An encrypted value consists of a header, the key's fingerprint, a random nonce and an XChaCha20-Poly1305 ciphertext. It is not
//! bound to a namespace or name, so it can be restored elsewhere.

use std::{borrow::Cow, collections::BTreeMap, fmt};

use chacha20poly1305::{
    KeyInit, XChaCha20Poly1305,
    aead::{Aead, Payload},
};
use hkdf::Hkdf;
use serde::{Deserialize, Serialize};
use sha2::Sha256;

use super::api::request::{StoreError, StoreResult};

const HEADER: &[u8] = b"ashlar-encrypted-v1\n";
const SALT: &[u8] = b"ashlar.dev/state-key/v1";
const MIN_KEY_BYTES: usize = 32;
const FINGERPRINT_BYTES: usize = 8;
const NONCE_BYTES: usize = 24;

/// The encryption keys that a user supplies in one Secret. The default value has none, and stores data unencrypted.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Keyring {
    /// The name of that Secret. Empty in the default value.
    secret: String,
    /// The name of the *active* key, which encrypts new data. Every key can decrypt.
    active: Option<String>,
    /// The keys, by the name of their entry in the Secret.
    keys: BTreeMap<String, Key>,
}

/// The values that are derived from one entry of the Secret.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Key {
    /// Identifies the key in an encrypted value without revealing it, so that the entry can be renamed.
    fingerprint: [u8; FINGERPRINT_BYTES],
    /// The XChaCha20-Poly1305 key.
    cipher: [u8; 32],
}

/// The annotation that names the key of an encrypted state. A stored format.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct KeyReference {
    pub(super) secret: String,
    pub(super) key: String,
    fingerprint: String,
}

/// The kind of an encrypted value. It is authenticated with the value, so that one kind cannot be substituted for another.
#[derive(Clone, Copy)]
pub(super) enum Content {
    State = 1,
    Journal = 2,
    Annotation = 3,
}

impl Key {
    /// Returns `None` if `material` is too short to be a key.
    fn derive(material: &[u8]) -> Option<Self> {
        if material.len() < MIN_KEY_BYTES {
            return None;
        }

        let hkdf = Hkdf::<Sha256>::new(Some(SALT), material);
        let mut fingerprint = [0; FINGERPRINT_BYTES];
        let mut cipher = [0; 32];
        hkdf.expand(b"fingerprint", &mut fingerprint).ok()?;
        hkdf.expand(b"cipher", &mut cipher).ok()?;
        Some(Self { fingerprint, cipher })
    }

    fn cipher(&self) -> XChaCha20Poly1305 {
        XChaCha20Poly1305::new(&self.cipher.into())
    }
}

impl Keyring {
    /// Derives keys from the entries of a Secret. `active` names the entry whose key encrypts new data. If it is
    /// `None`, existing data can still be decrypted, but new data is written unencrypted.
    ///
    /// The error completes a sentence that starts with the Secret's name.
    pub fn new(secret: &str, data: &BTreeMap<String, Vec<u8>>, active: Option<&str>) -> Result<Self, String> {
        let keyring = Self::of_entries(secret, data);
        match active {
            Some(name) if !data.contains_key(name) => Err(format!("has no key {name:?}")),
            Some(name) if !keyring.keys.contains_key(name) => Err(format!(
                "has fewer than {MIN_KEY_BYTES} bytes in key {name:?}; generate it with `openssl rand -base64 32`"
            )),
            _ => Ok(Self {
                active: active.map(str::to_owned),
                ..keyring
            }),
        }
    }

    /// A keyring without an active key. Entries that are too short to be keys are skipped.
    fn of_entries(secret: &str, data: &BTreeMap<String, Vec<u8>>) -> Self {
        let keys = data
            .iter()
            .filter_map(|(name, material)| Some((name.clone(), Key::derive(material)?)));
        Self {
            secret: secret.to_owned(),
            active: None,
            keys: keys.collect(),
        }
    }

    /// Builds a keyring whose active key is the referenced one. Returns `None` if no entry of `data` has that key.
    pub(super) fn for_reference(reference: &KeyReference, data: &BTreeMap<String, Vec<u8>>) -> Option<Self> {
        let keyring = Self::of_entries(&reference.secret, data);
        let mut keys = keyring.keys.iter();
        let (name, _) = keys.find(|(_, key)| hex::encode(key.fingerprint) == reference.fingerprint)?;
        Some(Self {
            active: Some(name.clone()),
            ..keyring
        })
    }

    /// Returns the same keys, recorded as belonging to the Secret named `secret`.
    #[must_use]
    pub fn stored_in(self, secret: String) -> Self {
        Self { secret, ..self }
    }

    fn active(&self) -> Option<&Key> {
        self.keys.get(self.active.as_ref()?)
    }

    /// Identifies the active key, if there is one.
    pub(super) fn reference(&self) -> Option<KeyReference> {
        Some(KeyReference {
            secret: self.secret.clone(),
            key: self.active.clone()?,
            fingerprint: hex::encode(self.active()?.fingerprint),
        })
    }

    /// Whether `value` is encrypted with the active key, or is unencrypted while no key is active.
    pub(super) fn is_current(&self, value: &[u8]) -> bool {
        let used = value
            .strip_prefix(HEADER)
            .and_then(|rest| rest.get(..FINGERPRINT_BYTES));
        used == self.active().map(|key| &key.fingerprint[..])
    }

    /// Encrypts `plaintext` with the active key, or returns it unchanged if no key is active.
    pub(super) fn encrypt(&self, content: Content, plaintext: Vec<u8>) -> StoreResult<Vec<u8>> {
        let Some(key) = self.active() else {
            return Ok(plaintext);
        };

        let nonce = rand::random::<[u8; NONCE_BYTES]>();
        let payload = Payload {
            msg: &plaintext,
            aad: &[content as u8],
        };
        let ciphertext = key
            .cipher()
            .encrypt(&nonce.into(), payload)
            .map_err(|_| StoreError::unusable("the state", "it is too large to encrypt"))?;
        Ok([HEADER, &key.fingerprint, &nonce, &ciphertext].concat())
    }

    /// Decrypts `value` with the key that its fingerprint identifies, or returns it unchanged if it is not encrypted.
    /// `object` names the object in an error.
    pub(super) fn decrypt<'a>(
        &self,
        content: Content,
        object: &str,
        value: &'a [u8],
    ) -> StoreResult<Cow<'a, [u8]>> {
        let Some(rest) = value.strip_prefix(HEADER) else {
            return Ok(value.into());
        };

        let corrupt = || StoreError::unusable(object, "its encrypted data is truncated or corrupt");
        let (fingerprint, rest) = rest.split_at_checked(FINGERPRINT_BYTES).ok_or_else(corrupt)?;
        let (nonce, ciphertext) = rest.split_first_chunk::<NONCE_BYTES>().ok_or_else(corrupt)?;
        let key = self.keys.values().find(|key| key.fingerprint == fingerprint);
        let key = key.ok_or_else(|| self.missing_key(object))?;

        let payload = Payload {
            msg: ciphertext,
            aad: &[content as u8],
        };
        let plaintext = key.cipher().decrypt(nonce.into(), payload);
        plaintext.map(Cow::Owned).map_err(|_| corrupt())
    }

    fn missing_key(&self, object: &str) -> StoreError {
        let reason = match &*self.secret {
            "" => "it is encrypted, but spec.state.encryption is not set. Set it to the Secret with the key"
                .to_owned(),
            secret => format!(
                "it is encrypted with a key that is not in Secret {secret:?}. Add the original key to that Secret, under any name"
            ),
        };
        StoreError::unusable(object, reason)
    }
}

pub(super) fn is_encrypted(value: &[u8]) -> bool {
    value.starts_with(HEADER)
}

impl fmt::Debug for Keyring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Keyring({:?})", self.secret)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn keyring(entries: &[(&str, u8)], active: Option<&str>) -> Keyring {
        let data = entries
            .iter()
            .map(|(name, byte)| ((*name).to_owned(), vec![*byte; 32]));
        Keyring::new("keys", &data.collect(), active).unwrap()
    }

    #[test]
    fn any_entry_decrypts_under_any_name() {
        let value = keyring(&[("old", 1)], Some("old"))
            .encrypt(Content::State, b"text".into())
            .unwrap();
        let rotated = keyring(&[("renamed", 1), ("new", 2)], Some("new"));
        assert_eq!(*rotated.decrypt(Content::State, "it", &value).unwrap(), *b"text");
        assert!(!rotated.is_current(&value) && !rotated.is_current(b"text"));
        assert!(keyring(&[("renamed", 1)], Some("renamed")).is_current(&value));
        for (keyring, advice) in [
            (keyring(&[("old", 2)], Some("old")), "Add the original key"),
            (Keyring::default(), "spec.state.encryption is not set"),
        ] {
            let error = keyring.decrypt(Content::State, "it", &value).unwrap_err();
            assert!(error.to_string().contains(advice), "{error}");
        }
    }

    #[test]
    fn a_changed_or_substituted_value_is_rejected() {
        let keyring = keyring(&[("key", 1)], Some("key"));
        let value = keyring.encrypt(Content::State, b"text".into()).unwrap();
        assert!(keyring.decrypt(Content::Journal, "it", &value).is_err());
        for index in HEADER.len()..value.len() {
            let mut changed = value.clone();
            changed[index] ^= 1;
            assert!(keyring.decrypt(Content::State, "it", &changed).is_err());
            assert!(keyring.decrypt(Content::State, "it", &value[..index]).is_err());
        }
    }

    #[test]
    fn the_active_key_must_exist_and_be_long() {
        let data = BTreeMap::from([("short".to_owned(), vec![1; 31])]);
        assert!(
            Keyring::new("keys", &data, Some("short"))
                .unwrap_err()
                .contains("fewer than 32 bytes")
        );
        assert!(
            Keyring::new("keys", &data, Some("other"))
                .unwrap_err()
                .contains("has no key")
        );
    }
}
