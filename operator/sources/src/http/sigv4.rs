//! Signs requests to AWS services with Signature Version 4.

use ashlar_net::address::Address;
use reqsign_aws_v4::{Credential, RequestSigner};
use reqsign_core::{Context, SignRequest};
use reqsign_crypto_rustcrypto::RustCryptoProvider;
use sha2::{Digest, Sha256};

use super::Request;
use crate::error::{FetchError, Result};

/// Adds a signature that covers the request's headers and body. It is valid only for `address`. The last argument has
/// the form of [`Credentials::access_key`](crate::Credentials::access_key).
pub(crate) async fn sign(
    request: &mut Request,
    address: &Address,
    service: &str,
    region: &str,
    (access_key_id, secret_access_key, session_token): (String, String, Option<String>),
) -> Result<()> {
    let invalid = || {
        FetchError::invalid(format!(
            "Failed to sign the request to {address}. Check the region and access key for invalid characters."
        ))
    };
    let credential = Credential {
        access_key_id,
        secret_access_key,
        session_token,
        expires_in: None,
    };

    let mut url = String::from(address.http_url()?);
    if service == "s3" {
        // S3 verifies the signature against the decoded object key, so `%2F` must be signed as `/`. The replacement
        // also affects the query, which is harmless because the signer encodes the query again.
        url = url.replace("%2F", "/");
    }
    let unsigned = http::Request::builder()
        .method(request.method.clone())
        .uri(url)
        .header("x-amz-content-sha256", hex::encode(Sha256::digest(&request.body)));
    let (mut parts, ()) = unsigned.body(()).map_err(|_| invalid())?.into_parts();
    parts.headers.extend(request.headers.clone());

    // This context has no environment, files or network, so it cannot find the operator's own identity.
    let context = Context::new().with_crypto(RustCryptoProvider);
    RequestSigner::new(service, region)
        .sign_request(&context, &mut parts, Some(&credential), None)
        .await
        .map_err(|_| invalid())?;
    request.headers = parts.headers;
    Ok(())
}
