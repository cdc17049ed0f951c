//! Low-level access to OCI repositories, for callers that interpret the manifests themselves.

use std::fs::File;

use super::Client;
use crate::{error::Result, oci::repository::Repository};

/// A session with one repository of an OCI registry.
pub struct OciRepository<'a> {
    repository: Repository<'a>,
    max_bytes: u64,
}

impl Client {
    /// Opens the OCI repository `HOST[:PORT]/NAME` with the keyring's credentials for the host.
    pub fn repository(&self, address: &str) -> Result<OciRepository<'_>> {
        let host = address.split('/').next().unwrap_or_default();
        let credentials = self.keyring.for_host(host);
        let url = format!("oci://{address}");
        Ok(OciRepository {
            repository: Repository::open(&self.http, &url, &credentials, self.deadline())?,
            max_bytes: self.http.limits.package_bytes,
        })
    }
}

impl OciRepository<'_> {
    /// Lists all tags.
    pub async fn tags(&mut self) -> Result<Vec<String>> {
        self.repository.tags().await
    }

    /// Downloads a manifest or index by tag or digest. A digest is verified.
    pub async fn manifest(&mut self, reference: &str, media_type: &'static str) -> Result<Vec<u8>> {
        let (digest, bytes) = self.repository.document(reference, media_type).await?;
        let is_digest = reference.contains(':');
        if is_digest && digest != reference {
            return Err(self.repository.digest_mismatch(&digest, reference));
        }
        Ok(bytes)
    }

    /// Downloads a blob to a file. The caller must verify its digest.
    pub async fn blob(&mut self, digest: &str, file: &mut File) -> Result<()> {
        let mut remaining = self.max_bytes;
        self.repository.blob(digest, file, &mut remaining).await
    }
}
