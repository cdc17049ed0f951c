//! Downloads the artifacts that Flux's source-controller serves.

use ashlar_net::address::Address;

use crate::{
    archive::{ArchiveFormat, Compression},
    auth::{CredentialScope, Credentials},
    cache::Content,
    context::{FetchContext, run_blocking},
    error::{FetchError, FetchErrorKind, Result, quoted},
    hash::{file_digest, is_sha256_digest},
    http::Request,
};

/// Returns an artifact's files from the cache, or downloads them and verifies `digest`.
pub(crate) async fn fetch(
    context: &FetchContext,
    url: &str,
    digest: &str,
    revision: &str,
) -> Result<Content> {
    let address = Address::parse(url)?;
    if !is_sha256_digest(digest) {
        return Err(FetchError::invalid(format!(
            "The artifact {address} has the unsupported digest {}. Expected \"sha256:\" followed by 64 \
             hexadecimal digits.",
            quoted(digest)
        )));
    }

    let digest = digest.to_ascii_lowercase();
    let source = address.without_userinfo();
    // The key includes the URL, so that knowing a digest does not give access to another source's content.
    if let Some(mut content) = context.cache.read_index(&["artifact", &source, &digest])? {
        // Several revisions can have the same content.
        revision.clone_into(&mut content.revision);
        return Ok(content);
    }

    let auth = CredentialScope::for_origin(&address, Credentials::default());
    let staging = context.cache.staging()?;
    // Flux serves artifacts inside the cluster, which a proxy cannot reach.
    let mut response = context
        .http
        .without_proxy()
        .send(&address, &auth, Request::get(context.deadline))
        .await
        .map_err(suggest_network_policy)?
        .error_for_status()?;
    let mut file = staging.temp_file()?;
    response.save(&mut file).await?;

    let revision = revision.to_owned();
    run_blocking(context, move |context| {
        let actual = file_digest(&mut file)?;
        if actual != digest {
            return Err(FetchError::changed(format!(
                "The artifact {address} has digest {actual}, but its Flux source reports {digest}. It \
                 was replaced or tampered with. Reconcile the Flux source."
            )));
        }
        let format = ArchiveFormat::Tar(Compression::Gzip);
        let content = context.store_archive(&staging, file, format, &revision)?;
        context
            .cache
            .write_index(&["artifact", &source, &digest], &content)?;
        Ok(content)
    })
    .await
}

/// Adds advice to a connection failure, because Flux's default NetworkPolicies drop downloads from other namespaces.
fn suggest_network_policy(mut error: FetchError) -> FetchError {
    if error.kind == FetchErrorKind::Unreachable {
        error.text.push_str(
            " By default, Flux blocks downloads from other namespaces. Add a NetworkPolicy that allows Ashlar's \
             Pods to reach port 9090 of source-controller.",
        );
    }
    error
}
