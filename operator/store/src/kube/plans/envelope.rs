//! Compresses and encrypts plans, which contain variable values and the state.
//!
//! Each plan has a random key, which is itself encrypted (*wrapped*) with its Workspace's key and stored in the *envelope*.
//! The compressed plan is split into *pieces* that each fit in a Secret. Each piece is authenticated with the namespace,
//! UID, digest, its index and the number of pieces, so substituted, reordered or missing pieces fail to decrypt.

use std::io::Read;

use chacha20poly1305::{
    KeyInit, XChaCha20Poly1305, XNonce,
    aead::{Aead, Payload},
};
use serde::{Deserialize, Serialize};

use super::key::WorkspaceKeys;
use crate::kube::secrets::chunks::split;

const VERSION: u32 = 1;
/// The size limit of a decompressed plan.
const MAX_PLAN_BYTES: u64 = 512 * 1024 * 1024;
const COMPRESSION_LEVEL: i32 = 3;
const KEY_BYTES: usize = 32;
const NONCE_BYTES: usize = 24;

/// Identifies the plan that a ciphertext belongs to. Decryption fails with any other values.
#[derive(Clone, Copy)]
pub(super) struct Binding<'a> {
    pub(super) namespace: &'a str,
    pub(super) uid: &'a str,
    pub(super) digest: &'a str,
}

/// The place of a piece among the pieces of its plan.
struct PiecePosition {
    index: usize,
    count: usize,
}

/// The parameters for decrypting the pieces. A stored format.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Envelope {
    version: u32,
    /// The fingerprint of the master key.
    origin: String,
    /// The nonce and the wrapped plan key, in hexadecimal.
    key: String,
    pieces: usize,
}

/// Why a plan could not be encrypted or decrypted. It never includes the plan's content.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum EnvelopeError {
    #[error("the plan was encrypted by an incompatible version of Ashlar")]
    Version,
    #[error("the plan was encrypted with a different master key")]
    OtherKey,
    #[error("the plan is corrupt or belongs to another Workspace")]
    Corrupt,
    #[error("the plan is too large")]
    TooLarge,
}

/// Returns the envelope and the encrypted pieces. The caller must store both.
pub(super) fn encrypt(
    keys: &WorkspaceKeys,
    binding: Binding<'_>,
    plan: &[u8],
) -> Result<(Envelope, Vec<Vec<u8>>), EnvelopeError> {
    let compressed =
        zstd::stream::encode_all(plan, COMPRESSION_LEVEL).map_err(|_| EnvelopeError::TooLarge)?;

    let plan_key = rand::random::<[u8; KEY_BYTES]>();
    // The authentication tag makes a piece slightly larger than `CHUNK_BYTES`, but it still fits in a Secret.
    let parts = split(&compressed);
    let pieces = parts.iter().enumerate().map(|(index, part)| {
        let position = PiecePosition {
            index,
            count: parts.len(),
        };
        let aad = associated_data(binding, Some(position));
        encrypt_one(&plan_key, &piece_nonce(index), part, &aad)
    });
    let pieces = pieces.collect::<Result<Vec<_>, _>>()?;

    let nonce = rand::random::<[u8; NONCE_BYTES]>();
    let aad = associated_data(binding, None);
    let wrapped = encrypt_one(&keys.wrap, &nonce.into(), &plan_key, &aad)?;

    let envelope = Envelope {
        version: VERSION,
        origin: keys.origin.clone(),
        key: hex::encode([nonce.as_slice(), &wrapped].concat()),
        pieces: pieces.len(),
    };
    Ok((envelope, pieces))
}

pub(super) fn decrypt(
    keys: &WorkspaceKeys,
    binding: Binding<'_>,
    envelope: &Envelope,
    pieces: &[Vec<u8>],
) -> Result<Vec<u8>, EnvelopeError> {
    decompress(&decrypt_compressed(keys, binding, envelope, pieces)?)
}

/// Like [`decrypt`], but leaves the plan compressed.
pub(super) fn decrypt_compressed(
    keys: &WorkspaceKeys,
    binding: Binding<'_>,
    envelope: &Envelope,
    pieces: &[Vec<u8>],
) -> Result<Vec<u8>, EnvelopeError> {
    if envelope.version != VERSION {
        return Err(EnvelopeError::Version);
    }
    if envelope.origin != keys.origin {
        return Err(EnvelopeError::OtherKey);
    }

    let wrapped = hex::decode(&envelope.key).map_err(|_| EnvelopeError::Corrupt)?;
    let (nonce, wrapped) = wrapped
        .split_first_chunk::<NONCE_BYTES>()
        .ok_or(EnvelopeError::Corrupt)?;
    let aad = associated_data(binding, None);
    let plan_key = decrypt_one(&keys.wrap, nonce.into(), wrapped, &aad)?;

    if pieces.len() != envelope.pieces {
        return Err(EnvelopeError::Corrupt);
    }
    let mut compressed = Vec::with_capacity(pieces.iter().map(Vec::len).sum());
    for (index, piece) in pieces.iter().enumerate() {
        let position = PiecePosition {
            index,
            count: pieces.len(),
        };
        let aad = associated_data(binding, Some(position));
        compressed.extend(decrypt_one(&plan_key, &piece_nonce(index), piece, &aad)?);
    }
    Ok(compressed)
}

pub(super) fn decompress(compressed: &[u8]) -> Result<Vec<u8>, EnvelopeError> {
    let mut plan = Vec::new();
    let result = zstd::stream::read::Decoder::new(compressed)
        .and_then(|compressed| compressed.take(MAX_PLAN_BYTES + 1).read_to_end(&mut plan));
    result.map_err(|_| EnvelopeError::Corrupt)?;

    if plan.len() as u64 > MAX_PLAN_BYTES {
        Err(EnvelopeError::TooLarge)
    } else {
        Ok(plan)
    }
}

impl WorkspaceKeys {
    /// Encrypts a short message, which can be decrypted only with this Workspace's keys and the same `purpose`. Returns
    /// `None` if the message is too long for the cipher.
    pub fn encrypt(&self, purpose: &str, message: &[u8]) -> Option<Vec<u8>> {
        let nonce = rand::random::<[u8; NONCE_BYTES]>();
        let ciphertext = encrypt_one(&self.wrap, &nonce.into(), message, &message_data(purpose)).ok()?;
        Some([nonce.as_slice(), &ciphertext].concat())
    }

    /// Reverses [`Self::encrypt`]. Returns `None` if the message was modified, or is for another Workspace or purpose.
    pub fn decrypt(&self, purpose: &str, encrypted: &[u8]) -> Option<Vec<u8>> {
        let (nonce, ciphertext) = encrypted.split_first_chunk::<NONCE_BYTES>()?;
        decrypt_one(&self.wrap, nonce.into(), ciphertext, &message_data(purpose)).ok()
    }
}

/// The associated data of a message. Messages and plan keys are encrypted with the same key. Their associated data has
/// different prefixes, so that neither can be decrypted as the other.
fn message_data(purpose: &str) -> Vec<u8> {
    format!("ashlar message v1 {purpose}").into_bytes()
}

fn encrypt_one(
    key: &[u8; KEY_BYTES],
    nonce: &XNonce,
    msg: &[u8],
    aad: &[u8],
) -> Result<Vec<u8>, EnvelopeError> {
    let ciphertext = XChaCha20Poly1305::new(key.into()).encrypt(nonce, Payload { msg, aad });
    ciphertext.map_err(|_| EnvelopeError::TooLarge)
}

fn decrypt_one(key: &[u8], nonce: &XNonce, msg: &[u8], aad: &[u8]) -> Result<Vec<u8>, EnvelopeError> {
    let cipher = XChaCha20Poly1305::new_from_slice(key).map_err(|_| EnvelopeError::Corrupt)?;
    let plaintext = cipher.decrypt(nonce, Payload { msg, aad });
    plaintext.map_err(|_| EnvelopeError::Corrupt)
}

/// Each plan has its own key, so a piece's index is a unique nonce.
fn piece_nonce(index: usize) -> XNonce {
    let mut nonce = [0; NONCE_BYTES];
    nonce[..8].copy_from_slice(&(index as u64).to_le_bytes());
    nonce.into()
}

/// The data that is authenticated but not encrypted. It belongs to `piece`, or to the plan's key if `piece` is `None`.
/// Length prefixes make the encoding unambiguous.
fn associated_data(binding: Binding<'_>, piece: Option<PiecePosition>) -> Vec<u8> {
    let mut data = b"ashlar plan v1".to_vec();
    for part in [binding.namespace, binding.uid, binding.digest] {
        data.extend((part.len() as u64).to_le_bytes());
        data.extend(part.as_bytes());
    }
    if let Some(PiecePosition { index, count }) = piece {
        data.extend((index as u64).to_le_bytes());
        data.extend((count as u64).to_le_bytes());
    }
    data
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kube::{plans::key::OperatorKey, secrets::chunks::CHUNK_BYTES};

    const BINDING: Binding<'static> = Binding {
        namespace: "ns",
        uid: "uid",
        digest: "d",
    };

    fn keys(operator: u8, uid: &str) -> WorkspaceKeys {
        OperatorKey::new([operator; 32]).workspace(uid)
    }

    /// Incompressible data that needs this many pieces.
    fn plan(pieces: usize) -> Vec<u8> {
        let mut state = 1_u64;
        let mut next = || {
            state = state
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as u8
        };
        (0..CHUNK_BYTES * (pieces - 1) + 10).map(|_| next()).collect()
    }

    #[test]
    fn an_encrypted_plan_round_trips() {
        for plan in [Vec::new(), b"plan".to_vec(), plan(3)] {
            let (envelope, pieces) = encrypt(&keys(1, "uid"), BINDING, &plan).unwrap();
            assert_eq!(
                decrypt(&keys(1, "uid"), BINDING, &envelope, &pieces).unwrap(),
                plan
            );
            assert!(pieces.iter().all(|piece| piece.len() <= CHUNK_BYTES + 16));
        }
    }

    #[test]
    fn what_does_not_belong_does_not_decrypt() {
        let (envelope, pieces) = encrypt(&keys(1, "uid"), BINDING, &plan(3)).unwrap();
        let check = |keys: WorkspaceKeys,
                     binding: Binding<'_>,
                     envelope: &Envelope,
                     pieces: &[Vec<u8>],
                     expected: EnvelopeError| {
            assert_eq!(decrypt(&keys, binding, envelope, pieces).unwrap_err(), expected);
        };
        check(
            keys(2, "uid"),
            BINDING,
            &envelope,
            &pieces,
            EnvelopeError::OtherKey,
        );
        check(
            keys(1, "other"),
            BINDING,
            &envelope,
            &pieces,
            EnvelopeError::Corrupt,
        );
        for binding in [
            Binding {
                namespace: "other",
                ..BINDING
            },
            Binding {
                uid: "other",
                ..BINDING
            },
            Binding {
                digest: "other",
                ..BINDING
            },
            Binding {
                namespace: "n",
                uid: "suid",
                ..BINDING
            },
        ] {
            check(
                keys(1, "uid"),
                binding,
                &envelope,
                &pieces,
                EnvelopeError::Corrupt,
            );
        }
        let mut swapped = pieces.clone();
        swapped.swap(0, 1);
        check(
            keys(1, "uid"),
            BINDING,
            &envelope,
            &swapped,
            EnvelopeError::Corrupt,
        );
        check(
            keys(1, "uid"),
            BINDING,
            &envelope,
            &pieces[..2],
            EnvelopeError::Corrupt,
        );
        let short = Envelope {
            pieces: 2,
            ..envelope.clone()
        };
        check(
            keys(1, "uid"),
            BINDING,
            &short,
            &pieces[..2],
            EnvelopeError::Corrupt,
        );
        let mut modified = pieces.clone();
        modified[2][0] ^= 1;
        check(
            keys(1, "uid"),
            BINDING,
            &envelope,
            &modified,
            EnvelopeError::Corrupt,
        );
        for key in ["", "00", "zz", &"00".repeat(100)] {
            let bad = Envelope {
                key: key.to_owned(),
                ..envelope.clone()
            };
            check(keys(1, "uid"), BINDING, &bad, &pieces, EnvelopeError::Corrupt);
        }
        let new = Envelope {
            version: 2,
            ..envelope
        };
        check(keys(1, "uid"), BINDING, &new, &pieces, EnvelopeError::Version);
    }
}
