//! The operator's master key, and the keys that are derived from it for each Workspace.
//!
//! The key Secret is created once and never changed. Derived keys depend on the Workspace's UID, so a Workspace can
//! neither decrypt another's plans nor confirm a guessed value by comparing hashes.

use std::fmt;

use ::kube::{Api, Client};
use ashlar_diag::Diags;
use hkdf::Hkdf;
use hmac::{Hmac, KeyInit, Mac};
use k8s_openapi::api::core::v1::Secret;
use serde::{Deserialize, Serialize};
use sha2::Sha256;

use crate::kube::{
    api::request::{OrDiags, StoreError, StoreResult, Verb, get_optional, with_retries, write_params},
    names::new_secret,
    secrets::guarded::into_entry,
};

const SUMMARY: &str = "Failed to load the operator's master key";
const KEY: &str = "key";
const LENGTH: usize = 32;
/// How many times the key Secret is created before the operator gives up on reading it back.
const MAX_ATTEMPTS: u32 = 3;
/// Provides domain separation. Changing it would invalidate all stored plans and keyed hashes.
const SALT: &[u8] = b"ashlar.dev/operator-key/v1";

/// The master key of one installation.
#[derive(Clone)]
pub struct OperatorKey([u8; LENGTH]);

/// The keys of one workspace. They can be serialized, for a run in another process.
#[derive(Clone, Serialize, Deserialize)]
pub struct WorkspaceKeys {
    /// Encrypts the key of each plan, and short messages.
    pub(super) wrap: [u8; LENGTH],
    /// The key of keyed hashes.
    hash: [u8; LENGTH],
    /// A fingerprint that identifies the master key without revealing it.
    pub(super) origin: String,
}

impl OperatorKey {
    /// Wraps existing key material.
    pub fn new(key: [u8; LENGTH]) -> Self {
        Self(key)
    }

    /// Reads the key from a Secret. If the Secret does not exist, creates it with a random key.
    pub async fn load_or_create(client: &Client, namespace: &str, name: &str) -> Result<Self, Diags> {
        Self::get(client, namespace, name).await.or_diags(SUMMARY)
    }

    async fn get(client: &Client, namespace: &str, name: &str) -> StoreResult<Self> {
        let api: Api<Secret> = Api::namespaced(client.clone(), namespace);
        let object = format!("Secret {namespace}/{name}");
        for _ in 0..MAX_ATTEMPTS {
            if let Some(secret) = get_optional(&api, name).await? {
                let key = into_entry(secret, KEY);
                return key.try_into().map(Self).map_err(|_| {
                    StoreError::unusable(
                        object,
                        format!(
                            "the {KEY:?} entry must contain {LENGTH} bytes. Restore the Secret from a \
                             backup, or delete it to generate a new key. A new key invalidates all stored \
                             plans"
                        ),
                    )
                });
            }

            let mut secret = new_secret(name, None, KEY, rand::random::<[u8; LENGTH]>().to_vec());
            secret.immutable = Some(true);
            secret.type_ = Some("Opaque".to_owned());
            let params = write_params();
            match with_retries(Verb::Create, &object, || api.create(&params, &secret)).await {
                // Another replica may have created the Secret first, so always read the key back.
                Ok(_) => {}
                Err(error) if error.is_conflict() => {}
                Err(error) => return Err(error),
            }
        }
        Err(StoreError::unusable(
            object,
            "another client deletes it as soon as it is created",
        ))
    }

    /// Derives the keys of the Workspace with this UID.
    pub fn workspace(&self, uid: &str) -> WorkspaceKeys {
        let derive = |purpose: &str, uid: &str| {
            let mut key = [0; LENGTH];
            let info = [purpose.as_bytes(), b"\0", uid.as_bytes()];
            let derived = Hkdf::<Sha256>::new(Some(SALT), &self.0).expand_multi_info(&info, &mut key);
            #[expect(clippy::expect_used, reason = "HKDF can derive up to 8160 bytes")]
            derived.expect("32 bytes can be derived");
            key
        };

        // `origin` identifies the master key, so it is derived without the Workspace's UID.
        let origin = hex::encode(&derive("origin", "")[..8]);
        WorkspaceKeys {
            wrap: derive("plan", uid),
            hash: derive("hash", uid),
            origin,
        }
    }
}

impl WorkspaceKeys {
    /// The key for keyed hashes of values.
    pub fn hash_key(&self) -> &[u8; LENGTH] {
        &self.hash
    }

    /// The HMAC of `bytes`, in hexadecimal. Hashes are comparable only within one Workspace.
    pub fn keyed_hash(&self, bytes: &[u8]) -> String {
        #[expect(clippy::expect_used, reason = "HMAC takes keys of any length")]
        let mut hash = Hmac::<Sha256>::new_from_slice(&self.hash).expect("HMAC accepts any key length");
        hash.update(bytes);
        hex::encode(hash.finalize().into_bytes())
    }
}

impl fmt::Debug for OperatorKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("OperatorKey(…)")
    }
}

impl fmt::Debug for WorkspaceKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WorkspaceKeys(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_differ_by_purpose_workspace_and_operator() {
        let operator = OperatorKey::new([7; LENGTH]);
        let (one, other) = (operator.workspace("uid-1"), operator.workspace("uid-2"));
        assert_eq!(one.keyed_hash(b"x"), operator.workspace("uid-1").keyed_hash(b"x"));
        assert_ne!(one.keyed_hash(b"x"), other.keyed_hash(b"x"));
        assert_ne!(one.wrap, one.hash);
        assert_ne!(one.wrap, other.wrap);
        assert_eq!(one.origin, other.origin);
        assert_ne!(
            one.origin,
            OperatorKey::new([8; LENGTH]).workspace("uid-1").origin
        );
        assert_eq!(format!("{operator:?} {one:?}"), "OperatorKey(…) WorkspaceKeys(…)");
    }
}
