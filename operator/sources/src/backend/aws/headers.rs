//! Computes the encryption, ACL and tag headers of S3 requests.

use ashlar_net::address::encode_pairs;
use ashlar_port::{S3Backend, S3Storage};
use base64::{Engine, engine::general_purpose::STANDARD};
use http::HeaderMap;
use md5::{Digest, Md5};
use sha2::Sha256;

use crate::{
    backend::{BackendEnvironment, connection::set_header},
    error::{FetchError, Result},
};

/// The headers for server-side encryption with a customer-provided key. Empty if there is no such key.
pub(super) fn customer_key(backend: &S3Backend, environment: &dyn BackendEnvironment) -> Result<HeaderMap> {
    let mut headers = HeaderMap::new();
    let key = backend.sse_customer_key.clone().map(|key| key.0);
    let key = key.or_else(|| environment.variable("AWS_SSE_CUSTOMER_KEY"));
    let key = match &key {
        Some(key) if backend.encrypt => key.trim(),
        _ => return Ok(headers),
    };

    let invalid = || FetchError::invalid("The SSE customer key must be 32 bytes, encoded in base64.");
    let bytes = STANDARD.decode(key).ok().filter(|bytes| bytes.len() == 32);
    let digest = STANDARD.encode(Md5::digest(bytes.ok_or_else(invalid)?));

    let mut set = |name: &'static str, value: &str| set_header(&mut headers, name, value);
    set("x-amz-server-side-encryption-customer-algorithm", "AES256")?;
    set("x-amz-server-side-encryption-customer-key", key)?;
    set("x-amz-server-side-encryption-customer-key-md5", &digest)?;
    Ok(headers)
}

/// The headers of an upload of `body`. `customer_key` is the result of [`customer_key`].
pub(super) fn for_upload(storage: &S3Storage, customer_key: &HeaderMap, body: &[u8]) -> Result<HeaderMap> {
    let mut headers = customer_key.clone();
    let mut set = |name: &'static str, value: &str| set_header(&mut headers, name, value);
    set("content-type", "application/json")?;

    if storage.backend.encrypt {
        let has_customer_key = !customer_key.is_empty();
        match &storage.kms_key_id {
            Some(_) if has_customer_key => {
                return Err(FetchError::invalid(
                    "The s3 backend has both kms_key_id and an SSE customer key. Remove one of them.",
                ));
            }
            Some(key) => {
                set("x-amz-server-side-encryption", "aws:kms")?;
                set("x-amz-server-side-encryption-aws-kms-key-id", key)?;
            }
            None if has_customer_key => {}
            None => set("x-amz-server-side-encryption", "AES256")?,
        }
    }

    if let Some(acl) = &storage.acl {
        set("x-amz-acl", acl)?;
    }
    if !storage.tags.is_empty() {
        let tags = storage.tags.iter().map(|(name, value)| (&**name, &**value));
        set("x-amz-tagging", &encode_pairs(tags))?;
    }
    if !storage.skip_checksum {
        set("x-amz-sdk-checksum-algorithm", "SHA256")?;
        set("x-amz-checksum-sha256", &STANDARD.encode(Sha256::digest(body)))?;
    }
    Ok(headers)
}
