//! Hashes of files and cache keys.

use std::{
    fs::File,
    io::{self, Seek},
};

use digest_io::IoWrapper;
use sha2::{Digest, Sha256};

use crate::error::{Result, storage_error};

/// Returns the hexadecimal hash of a whole file, and rewinds the file.
pub(crate) fn hash_file<D: Digest + sha2::digest::Update>(file: &mut File) -> Result<String> {
    let mut hash = IoWrapper(D::new());
    file.rewind().map_err(storage_error)?;
    io::copy(file, &mut hash).map_err(storage_error)?;
    file.rewind().map_err(storage_error)?;
    Ok(hex::encode(hash.0.finalize()))
}

/// Returns the `sha256:` digest of a whole file, and rewinds the file.
pub(crate) fn file_digest(file: &mut File) -> Result<String> {
    Ok(format!("sha256:{}", hash_file::<Sha256>(file)?))
}

/// Whether `text` is `sha256:` followed by 64 hexadecimal digits.
pub(crate) fn is_sha256_digest(text: &str) -> bool {
    text.strip_prefix("sha256:")
        .is_some_and(|hex| hex.len() == 64 && hex.bytes().all(|byte| byte.is_ascii_hexdigit()))
}

/// The hexadecimal SHA-256 of a list of strings. Length prefixes distinguish lists with the same concatenation.
pub(crate) fn hash_parts(parts: &[&str]) -> String {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(part.len().to_be_bytes());
        hash.update(part);
    }
    hex::encode(hash.finalize())
}
