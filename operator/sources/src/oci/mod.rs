//! Downloads OCI artifacts: those of `flux push artifact` and `oras push`, and OpenTofu's module packages.

mod layers;
pub(crate) mod repository;

use std::fs::File;

use self::{
    layers::{LayerAction, select_layers},
    repository::Repository,
};
use ashlar_net::address::redacted;

use crate::{
    archive,
    auth::Credentials,
    cache::Content,
    context::{FetchContext, run_blocking},
    error::{FetchError, Result, storage_error},
    hash::file_digest,
};

/// An OCI repository and the artifact to download.
#[derive(Clone, PartialEq, Eq)]
pub struct OciSource {
    /// The repository: `oci://HOST[:PORT]/NAME`.
    pub url: String,
    /// The artifact to download.
    pub reference: OciReference,
}

/// Redacts the URL, which may contain credentials.
impl std::fmt::Debug for OciSource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("OciSource")
            .field("url", &redacted(&self.url))
            .field("reference", &self.reference)
            .finish()
    }
}

/// Selects an artifact in an OCI repository.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OciReference {
    /// A tag, such as `latest`.
    Tag(String),
    /// A manifest digest: `sha256:…`.
    Digest(String),
    /// The newest tag in a semantic version range, in Flux's syntax.
    Semver(String),
}

/// Returns an artifact's files from the cache, or downloads them and verifies each layer.
pub(crate) async fn fetch(
    context: &FetchContext,
    source: &OciSource,
    credentials: &Credentials,
) -> Result<Content> {
    let mut repository = Repository::open(&context.http, &source.url, credentials, context.deadline)?;
    // Request the manifest even for a cached artifact, so that the registry checks the caller's access.
    let (digest, manifest) = repository.manifest(&source.reference).await?;
    let base = repository.base.without_userinfo();
    if let Some(content) = context.cache.read_index(&["oci", &base, &digest])? {
        return Ok(content);
    }

    let staging = context.cache.staging()?;
    let mut downloads = Vec::new();
    let mut remaining = context.http.limits.package_bytes;
    for (layer, action) in select_layers(&repository.base, &manifest)? {
        // Use named files, because one open file per layer could exceed the file descriptor limit.
        let path = staging.scratch().join(format!("layer-{}", downloads.len()));
        let mut file = File::create_new(&path).map_err(storage_error)?;
        repository.blob(&layer.digest, &mut file, &mut remaining).await?;
        downloads.push((layer.digest, action, path));
    }

    run_blocking(context, move |context| {
        let mut tree = context.tree_builder(&staging);
        for (expected, action, path) in downloads {
            let mut file = File::open(&path).map_err(storage_error)?;
            let actual = file_digest(&mut file)?;
            if actual != expected {
                return Err(FetchError::changed(format!(
                    "A layer of {base} has digest {actual}, but the manifest specifies {expected}."
                )));
            }
            match action {
                LayerAction::Unpack(format) => archive::unpack(file, format, &mut tree)?,
                LayerAction::WriteFile(name) => tree.add_file(&name, false, &mut file)?,
            }
            std::fs::remove_file(&path).map_err(storage_error)?;
        }

        let content = context.cache.insert(&staging, tree.finish()?, &digest)?;
        context.cache.write_index(&["oci", &base, &digest], &content)?;
        Ok(content)
    })
    .await
}

/// Resolves the source's reference to a manifest digest.
pub(crate) async fn revision(
    context: &FetchContext,
    source: &OciSource,
    credentials: &Credentials,
) -> Result<String> {
    let mut repository = Repository::open(&context.http, &source.url, credentials, context.deadline)?;
    let (digest, _) = repository.manifest(&source.reference).await?;
    Ok(digest)
}
