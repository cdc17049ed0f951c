//! Bytes of any size in Secrets that are deleted with their owner.
//!
//! The operator passes data to a Job this way, such as the request of its run.

use ::kube::Client;
use ashlar_diag::Diags;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::OwnerReference;
use serde::{Deserialize, Serialize};

use super::chunks::{Chunks, Manifest, split};
use crate::kube::api::request::OrDiags;

/// A serializable reference to the stored bytes: the names and checksums of their Secrets.
#[derive(Serialize, Deserialize)]
pub struct Payload {
    group: String,
    manifest: Manifest,
}

impl Payload {
    /// Stores `bytes` unencrypted. The owner's name must be a valid label value.
    pub async fn write(
        client: &Client,
        namespace: &str,
        owner: OwnerReference,
        bytes: &[u8],
    ) -> Result<Self, Diags> {
        let group = owner.name.clone();
        let chunks = Chunks::new(client, namespace, group.clone(), Some(owner));
        let manifest = chunks.put(&split(bytes)).await;
        let manifest = manifest.or_diags("Failed to store data in Secrets")?;
        Ok(Self { group, manifest })
    }

    /// Reads the bytes and verifies them.
    pub async fn read(self, client: &Client, namespace: &str) -> Result<Vec<u8>, Diags> {
        let chunks = Chunks::new(client, namespace, self.group, None);
        let pieces = chunks.get(&self.manifest).await;
        Ok(pieces.or_diags("Failed to read data from Secrets")?.concat())
    }
}
