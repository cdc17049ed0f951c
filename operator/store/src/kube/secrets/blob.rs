//! A Secret entry that holds either a compressed state or, if that is too large, a pointer to its chunks.
//!
//! A *chunk* is a piece of the state in a Secret of its own, and the *manifest* identifies the chunks. A pointer is not
//! a gzip stream, so Terraform fails when it reads one. That keeps Terraform from treating the state as empty.

use serde::{Deserialize, Serialize};

use super::chunks::{CHUNK_BYTES, Chunks, Manifest, split};
use crate::kube::api::request::{StoreError, StoreResult};

/// The value of an entry whose data is stored in chunks. A stored format.
#[derive(Serialize, Deserialize)]
struct Pointer {
    note: String,
    manifest: Manifest,
}

/// Whether the value of an entry is a pointer, which is a JSON object, instead of the data itself.
pub(crate) fn is_pointer(value: &[u8]) -> bool {
    value.starts_with(b"{")
}

/// Writes `bytes` to chunks if they are too large for one Secret. Returns the value to store in the entry, which is either
/// `bytes` or a pointer, and the manifest of any chunks. `note` explains a pointer to a user.
pub(crate) async fn store(
    chunks: &Chunks,
    bytes: Vec<u8>,
    note: String,
) -> StoreResult<(Vec<u8>, Option<Manifest>)> {
    if bytes.len() <= CHUNK_BYTES {
        return Ok((bytes, None));
    }

    let manifest = chunks.put(&split(&bytes)).await?;
    let pointer = Pointer { note, manifest };
    let json = serde_json::to_vec(&pointer)
        .map_err(|_| StoreError::unusable("the manifest", "JSON encoding failed"))?;
    Ok((json, Some(pointer.manifest)))
}

/// Reverses [`store`]: returns the original bytes for the entry's `value`, and the manifest of any chunks. `object`
/// names the data in an error.
pub(crate) async fn load(
    chunks: &Chunks,
    object: &str,
    value: &[u8],
) -> StoreResult<(Vec<u8>, Option<Manifest>)> {
    if !is_pointer(value) {
        return Ok((value.to_vec(), None));
    }

    let pointer: Pointer = serde_json::from_slice(value)
        .map_err(|_| StoreError::unusable(object, "its chunk manifest has an unknown format"))?;
    let bytes = chunks.get(&pointer.manifest).await?.concat();
    Ok((bytes, Some(pointer.manifest)))
}
