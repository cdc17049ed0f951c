//! Splits data that is too large for one Secret across several immutable ones.
//!
//! Each of those Secrets is a *chunk*, and a *manifest* lists the chunks of one value. The chunks of all versions of a
//! value form a *group*, which a label identifies. A *sweep* deletes the chunks of a group that no manifest in use
//! lists.
//!
//! Chunks are written under new names, and take effect when the caller stores their manifest. A crash therefore leaves
//! either the old data or the new, and at worst unreferenced chunks that a later sweep deletes. Reads verify the
//! checksum of each chunk and of the whole.

use std::collections::{BTreeMap, BTreeSet};

use ::kube::{Api, Client, ResourceExt, api::ListParams};
use k8s_openapi::{api::core::v1::Secret, apimachinery::pkg::apis::meta::v1::OwnerReference};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::guarded::{GuardedSecret, into_entry};
use crate::kube::{
    api::request::{StoreError, StoreResult, Verb, list_metadata, remove, send, with_retries, write_params},
    names::{GROUP, hash_parts, new_secret},
};

/// A Secret is limited to 1 MiB. This leaves space for its other contents.
pub(crate) const CHUNK_BYTES: usize = 900 * 1024;
/// More than any valid state or plan needs.
const MAX_CHUNKS: usize = 600;
const KEY: &str = "chunk";

/// The names and checksums of the chunks of one value. A stored format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Manifest {
    sha256: String,
    chunks: Vec<Chunk>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Chunk {
    name: String,
    sha256: String,
}

impl Manifest {
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.chunks.iter().map(|chunk| chunk.name.as_str())
    }
}

/// The chunks of one group in one namespace.
pub(crate) struct Chunks {
    api: Api<Secret>,
    namespace: String,
    /// The label value and name prefix of the chunks.
    group: String,
    owner: Option<OwnerReference>,
    labels: BTreeMap<String, String>,
}

impl Chunks {
    /// `group` must be unique in the namespace. If there is an `owner`, the chunks are garbage collected with it.
    pub(crate) fn new(
        client: &Client,
        namespace: &str,
        group: String,
        owner: Option<OwnerReference>,
    ) -> Self {
        Self {
            api: Api::namespaced(client.clone(), namespace),
            namespace: namespace.to_owned(),
            group,
            owner,
            labels: BTreeMap::new(),
        }
    }

    /// Adds labels to the chunks that are written.
    pub(crate) fn with_labels(self, labels: BTreeMap<String, String>) -> Self {
        Self { labels, ..self }
    }

    /// Writes each piece, of at most about [`CHUNK_BYTES`] bytes, to a new Secret. The caller must store the returned
    /// manifest.
    pub(crate) async fn put(&self, pieces: &[impl AsRef<[u8]>]) -> StoreResult<Manifest> {
        if pieces.len() > MAX_CHUNKS {
            let reason = format!("the data exceeds the limit of {MAX_CHUNKS} Secrets");
            return Err(StoreError::unusable(&self.group, reason));
        }

        // Each attempt uses new names, because a sweep may be about to delete the chunks of an earlier one.
        let attempt = hex::encode(rand::random::<[u8; 4]>());
        let mut manifest = Manifest {
            sha256: hex::encode(hash_parts(pieces)),
            chunks: Vec::with_capacity(pieces.len()),
        };
        for (index, piece) in pieces.iter().enumerate() {
            let piece = piece.as_ref();
            let chunk = Chunk {
                name: format!("{}-{attempt}-{index}", self.group),
                sha256: hex::encode(Sha256::digest(piece)),
            };
            let result = self.create(&chunk, piece).await;
            manifest.chunks.push(chunk);
            if let Err(error) = result {
                self.remove(&manifest).await;
                return Err(error);
            }
        }
        Ok(manifest)
    }

    async fn create(&self, chunk: &Chunk, piece: &[u8]) -> StoreResult<()> {
        let mut secret = new_secret(&chunk.name, self.owner.as_ref(), KEY, piece.to_vec());
        secret.labels_mut().insert(GROUP.to_owned(), self.group.clone());
        secret.labels_mut().extend(self.labels.clone());
        secret.immutable = Some(true);

        let object = format!("Secret {}/{}", self.namespace, chunk.name);
        let params = write_params();
        match with_retries(Verb::Create, &object, || self.api.create(&params, &secret)).await {
            Ok(_) => Ok(()),
            // The response to an earlier attempt was lost. Verify that the content is the same.
            Err(error) if error.is_already_exists() => self.fetch(chunk).await.map(drop),
            Err(error) => Err(error),
        }
    }

    /// Reads and verifies the chunks of a manifest.
    pub(crate) async fn get(&self, manifest: &Manifest) -> StoreResult<Vec<Vec<u8>>> {
        let unusable = |reason: &str| Err(StoreError::unusable(&self.group, reason));
        if manifest.chunks.len() > MAX_CHUNKS {
            return unusable("its manifest lists too many chunks");
        }

        let mut pieces = Vec::with_capacity(manifest.chunks.len());
        for chunk in &manifest.chunks {
            // A forged manifest must not give access to other Secrets.
            if !chunk.name.starts_with(&self.group) {
                return unusable("its manifest lists a Secret that is not one of its chunks");
            }
            pieces.push(self.fetch(chunk).await?);
        }

        if hex::encode(hash_parts(&pieces)) != manifest.sha256 {
            return unusable("its chunks do not match the recorded checksum");
        }
        Ok(pieces)
    }

    async fn fetch(&self, chunk: &Chunk) -> StoreResult<Vec<u8>> {
        let object = format!("Secret {}/{}", self.namespace, chunk.name);
        let secret = with_retries(Verb::Read, &object, || self.api.get(&chunk.name)).await?;
        let piece = into_entry(secret, KEY);
        if hex::encode(Sha256::digest(&piece)) != chunk.sha256 {
            return Err(StoreError::unusable(
                object,
                "its data does not match the recorded checksum",
            ));
        }
        Ok(piece)
    }

    /// Deletes the chunks of this group that no manifest in `keep` names. The caller must be the writer of the group's
    /// manifests.
    ///
    /// If the group has no owner, this also removes any owner references from the remaining chunks.
    pub(crate) async fn sweep(&self, keep: &[&Manifest]) -> StoreResult<()> {
        for name in self.obsolete(keep).await? {
            remove(&self.api, &name).await?;
        }
        Ok(())
    }

    /// Like [`Self::sweep`], for a lock holder that may have been paused for longer than its lock lasts. It must not delete
    /// the chunks that a later holder has written meanwhile.
    ///
    /// `claimed` is the Secret that stores the manifests, or the state Secret. A lock holder *claims* that Secret by
    /// writing its fencing number to it, and does so before it writes any chunk. If this holder's claim is still intact
    /// after the chunks are listed, none of the listed chunks belongs to a later holder.
    pub(crate) async fn sweep_fenced(&self, keep: &[&Manifest], claimed: &GuardedSecret) -> StoreResult<()> {
        let obsolete = self.obsolete(keep).await?;
        if !obsolete.is_empty() {
            claimed.confirm_claim().await?;
        }
        for name in obsolete {
            remove(&self.api, &name).await?;
        }
        Ok(())
    }

    /// Returns the names of the chunks that `keep` does not name. If the group has no owner, this also removes any owner
    /// references from the other chunks.
    async fn obsolete(&self, keep: &[&Manifest]) -> StoreResult<Vec<String>> {
        let referenced: BTreeSet<&str> = keep.iter().flat_map(|manifest| manifest.names()).collect();
        // Use the server's cache, because a consistent list reads every Secret. The next sweep finds any missed chunks.
        let params = ListParams::default()
            .labels(&format!("{GROUP}={}", self.group))
            .match_any();

        let mut obsolete = Vec::new();
        for secret in list_metadata(&self.api, &params).await? {
            let name = secret.name.unwrap_or_default();
            if !referenced.contains(name.as_str()) {
                obsolete.push(name);
            } else if self.owner.is_none() && secret.owner_references.is_some() {
                set_owner(&self.api, &name, None).await?;
            }
        }
        Ok(obsolete)
    }

    /// Deletes the chunks of a manifest. A failure is only logged.
    pub(crate) async fn remove(&self, manifest: &Manifest) {
        for name in manifest.names() {
            if let Err(error) = remove(&self.api, name).await {
                tracing::debug!(%error, name, "failed to delete a chunk; the next cleanup will retry");
            }
        }
    }
}

/// Replaces the owner references of a Secret, which is allowed even if it is immutable.
pub(crate) async fn set_owner(
    api: &Api<Secret>,
    name: &str,
    owner: Option<&OwnerReference>,
) -> StoreResult<()> {
    let object = format!("Secret {name}");
    let mut secret = with_retries(Verb::Read, &object, || api.get(name)).await?;
    let owners = owner.map(|owner| vec![owner.clone()]);
    if secret.metadata.owner_references != owners {
        secret.metadata.owner_references = owners;
        send(Verb::Write, &object, api.replace(name, &write_params(), &secret)).await?;
    }
    Ok(())
}

/// Divides `bytes` into pieces that each fit in a chunk.
pub(crate) fn split(bytes: &[u8]) -> Vec<&[u8]> {
    bytes.chunks(CHUNK_BYTES).collect()
}
