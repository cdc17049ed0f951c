//! Verifies the OpenPGP signature of a checksum file against the keys that a registry lists.
//!
//! An expired key is accepted, and a revoked key is not.
//!
//! Behavior reference: Terraform `internal/getproviders/package_authentication.go`.

use pgp::{
    composed::{Deserializable, DetachedSignature, SignedPublicKey, SignedPublicSubKey},
    packet::{Signature, SignatureType},
    types::KeyDetails,
};

/// The size limit of one armored key. Real keys have a few kilobytes.
const MAX_KEY_BYTES: usize = 1 << 20;

/// A failure to verify the signature of a checksum file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignatureError {
    /// The signature cannot be parsed.
    #[error("failed to parse the signature of the checksum file: {0}")]
    Malformed(String),
    /// A signing key cannot be parsed.
    #[error("failed to parse a signing key from the registry: {0}")]
    Key(String),
    /// The signature's issuer is not among the listed keys.
    #[error("the checksum file is not signed by any key that the registry lists")]
    Unknown,
    /// The registry has no key for the provider, and unsigned providers are not allowed.
    #[error(
        "the registry has no signing key for this provider, and OPENTOFU_ENFORCE_GPG_VALIDATION requires one"
    )]
    Required,
    /// The key was revoked.
    #[error("the checksum file is signed by the revoked key {0}")]
    Revoked(String),
    /// The signature does not verify with its issuer's key.
    #[error("the signature of the checksum file does not verify with key {key}: {why}")]
    Wrong {
        /// The ID of the issuer's key.
        key: String,
        /// The verification error.
        why: String,
    },
}

/// Checks that one of the ASCII-armored keys signed `list`, and returns that key's ID.
pub(crate) fn check(list: &[u8], signature: &[u8], keys: &[String]) -> Result<String, SignatureError> {
    let malformed = |error: pgp::errors::Error| SignatureError::Malformed(error.to_string());
    let parsed = if signature.trim_ascii_start().starts_with(b"-----BEGIN PGP") {
        let (signature, _) = DetachedSignature::from_armor_single(signature).map_err(malformed)?;
        signature
    } else {
        DetachedSignature::from_bytes(signature).map_err(malformed)?
    };

    let signs_document = matches!(
        parsed.signature.typ(),
        Some(SignatureType::Binary | SignatureType::Text)
    );
    if !signs_document {
        let why = "it is not a document signature".to_owned();
        return Err(SignatureError::Malformed(why));
    }

    for armored in keys {
        if armored.len() > MAX_KEY_BYTES {
            return Err(SignatureError::Key("the key exceeds the size limit".to_owned()));
        }
        let unreadable = |error: pgp::errors::Error| SignatureError::Key(error.to_string());
        let (parsed_keys, _) = SignedPublicKey::from_armor_many(armored.as_bytes()).map_err(unreadable)?;
        for key in parsed_keys {
            let key = key.map_err(unreadable)?;
            if let Some(result) = verify_with_key(list, &parsed, &key) {
                return result;
            }
        }
    }
    Err(SignatureError::Unknown)
}

/// Returns `None` if the signature's issuer is neither this key nor one of its subkeys.
fn verify_with_key(
    list: &[u8],
    signature: &DetachedSignature,
    key: &SignedPublicKey,
) -> Option<Result<String, SignatureError>> {
    let name = hex::encode_upper(key.legacy_key_id().as_ref());
    let is_issuer = |subkey: &&SignedPublicSubKey| names_issuer(&signature.signature, &subkey.key);
    let signed = if names_issuer(&signature.signature, &key.primary_key) {
        signature.verify(&key.primary_key, list)
    } else {
        let subkey = key.public_subkeys.iter().find(is_issuer)?;
        check_signing_subkey(key, subkey).and_then(|()| signature.verify(&subkey.key, list))
    };

    let mut revocations = key.details.revocation_signatures.iter();
    let is_revoked = revocations.any(|revocation| revocation.verify_key(&key.primary_key).is_ok());
    Some(match signed {
        Err(error) => Err(SignatureError::Wrong {
            key: name,
            why: error.to_string(),
        }),
        Ok(()) if is_revoked => Err(SignatureError::Revoked(name)),
        Ok(()) => Ok(name),
    })
}

/// Whether the signature names `key` as its issuer. This does not verify it.
fn names_issuer(signature: &Signature, key: &impl KeyDetails) -> bool {
    signature.issuer_fingerprint().contains(&&key.fingerprint())
        || signature.issuer_key_id().contains(&&key.legacy_key_id())
}

/// Requires a subkey that is bound to its primary key in both directions, may sign, and is not revoked.
fn check_signing_subkey(key: &SignedPublicKey, subkey: &SignedPublicSubKey) -> pgp::errors::Result<()> {
    let reject = |why: &str| {
        let error = std::io::Error::other(why.to_owned());
        Err(pgp::errors::Error::from(error))
    };

    let mut can_sign = false;
    for binding in &subkey.signatures {
        match binding.typ() {
            Some(SignatureType::SubkeyRevocation)
                if binding
                    .verify_subkey_binding(&key.primary_key, &subkey.key)
                    .is_ok() =>
            {
                return reject("the subkey was revoked");
            }
            Some(SignatureType::SubkeyBinding) if binding.key_flags().sign() => {
                binding.verify_subkey_binding(&key.primary_key, &subkey.key)?;
                // Without the back signature, anyone could attach another person's subkey to their own key.
                if let Some(back_signature) = binding.embedded_signature() {
                    back_signature.verify_primary_key_binding(&subkey.key, &key.primary_key)?;
                    can_sign = true;
                }
            }
            _ => {}
        }
    }

    if can_sign {
        Ok(())
    } else {
        reject("the subkey is not authorized for signing")
    }
}

#[cfg(test)]
mod tests;
