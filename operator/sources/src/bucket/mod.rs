//! Downloads a package from S3 or Google Cloud Storage: either one archive, or all objects under a prefix.

pub(crate) mod gcs;
pub(crate) mod s3;

use std::io::Seek;

use self::{gcs::GcsBucket, s3::S3Bucket};
use ashlar_net::address::decode;

use crate::{
    archive::ArchiveFormat,
    cache::{Content, Staging},
    context::{FetchContext, run_blocking},
    error::{FetchError, Result, quoted, storage_error},
    hash::file_digest,
    http::Response,
    limits::format_bytes,
};

/// Size limit for one page of an object listing.
const MAX_PAGE_BYTES: usize = 8 << 20;

pub(crate) enum Bucket {
    S3(Box<S3Bucket>),
    Gcs(Box<GcsBucket>),
}

/// One page of an object listing.
pub(crate) struct KeyPage {
    keys: Vec<String>,
    /// The token with which to request the next page, if there is one.
    next_token: Option<String>,
}

/// Which version of an S3 object to download.
#[derive(Clone, Copy)]
pub(crate) enum VersionChoice {
    /// The version in the source URL, if it names one.
    FromUrl,
    Latest,
}

/// Downloads the package into the cache. `archive` is the source's `archive` parameter.
pub(crate) async fn fetch(context: &FetchContext, bucket: Bucket, archive: Option<&str>) -> Result<Content> {
    let format = match archive {
        Some("false" | "0") => None,
        Some(name) => Some(ArchiveFormat::parse(name)?),
        None => ArchiveFormat::from_path(bucket.key()),
    };
    let staging = context.cache.staging()?;
    match format {
        Some(format) => fetch_archive(context, &bucket, format, staging).await,
        None => fetch_prefix(context, &bucket, staging).await,
    }
}

/// Downloads the one object that the source names, and unpacks it.
async fn fetch_archive(
    context: &FetchContext,
    bucket: &Bucket,
    format: ArchiveFormat,
    staging: Staging,
) -> Result<Content> {
    let mut file = staging.temp_file()?;
    let key = bucket.key();
    bucket
        .get(key, VersionChoice::FromUrl)
        .await?
        .save(&mut file)
        .await?;

    run_blocking(context, move |context| {
        let revision = file_digest(&mut file)?;
        context.store_archive(&staging, file, format, &revision)
    })
    .await
}

/// Downloads every object below the prefix that the source names.
async fn fetch_prefix(context: &FetchContext, bucket: &Bucket, staging: Staging) -> Result<Content> {
    let limits = &context.http.limits;
    let prefix = match bucket.key().trim_end_matches('/') {
        "" => String::new(),
        key => format!("{key}/"),
    };
    let keys = bucket.list(&prefix, limits.files).await?;
    if keys.is_empty() {
        return Err(FetchError::absent(format!(
            "No objects were found at {bucket}. Check the path and the credentials."
        )));
    }

    let mut tree = context.tree_builder(&staging);
    let mut remaining = limits.package_bytes;
    for key in keys {
        let mut file = staging.temp_file()?;
        bucket
            .get(&key, VersionChoice::Latest)
            .await?
            .save(&mut file)
            .await?;
        let size = file.metadata().map_err(storage_error)?.len();
        remaining = remaining.checked_sub(size).ok_or_else(|| {
            let limit = format_bytes(limits.package_bytes);
            FetchError::refused(format!("The package at {bucket} exceeds the limit of {limit}."))
        })?;

        let name = key.strip_prefix(&prefix).unwrap_or(&key).to_owned();
        tree = run_blocking(context, move |_| {
            file.rewind().map_err(storage_error)?;
            tree.add_file(&name, false, &mut file)?;
            Ok(tree)
        })
        .await?;
    }

    run_blocking(context, move |context| {
        let tree = tree.finish()?;
        let revision = tree.digest.clone();
        context.cache.insert(&staging, tree, &revision)
    })
    .await
}

impl Bucket {
    /// The path within the bucket that the source names: the key of an archive, or a prefix.
    fn key(&self) -> &str {
        match self {
            Self::S3(bucket) => &bucket.key,
            Self::Gcs(bucket) => &bucket.key,
        }
    }

    /// Requests an object. `version` applies only to S3.
    async fn get(&self, key: &str, version: VersionChoice) -> Result<Response> {
        // Keys with dot segments are rejected, because URL normalization would select another object. A Google key is encoded
        // as a single path segment, so it is affected only if the whole key is `.` or `..`.
        let is_dots = |segment: &str| matches!(segment, "." | "..");
        if is_dots(key) || (matches!(self, Self::S3(_)) && key.split('/').any(is_dots)) {
            return Err(FetchError::refused(format!(
                "The object key {} contains a \".\" or \"..\" segment. Rename the object.",
                quoted(key)
            )));
        }

        let response = match self {
            Self::S3(bucket) => bucket.get(key, version).await?,
            Self::Gcs(bucket) => bucket.get(key).await?,
        };
        response.error_for_status()
    }

    /// Lists the keys with a prefix, excluding directory placeholders.
    async fn list(&self, prefix: &str, limit: usize) -> Result<Vec<String>> {
        let mut keys = Vec::new();
        let mut page_token = None;
        loop {
            let response = match self {
                Self::S3(bucket) => bucket.list_page(prefix, page_token.as_deref()).await?,
                Self::Gcs(bucket) => bucket.list_page(prefix, page_token.as_deref()).await?,
            };
            let body = response.error_for_status()?.read_limited(MAX_PAGE_BYTES).await?;
            let page = match self {
                Self::S3(_) => s3::parse_page(&body)?,
                Self::Gcs(_) => gcs::parse_page(&body)?,
            };

            keys.extend(page.keys.into_iter().filter(|key| !key.ends_with('/')));
            if keys.len() > limit {
                return Err(FetchError::refused(format!(
                    "The package at {self} exceeds the limit of {limit} files."
                )));
            }
            // A server that repeats a token would otherwise be asked forever.
            match page.next_token {
                Some(next_token) if page_token.as_ref() != Some(&next_token) => page_token = Some(next_token),
                _ => return Ok(keys),
            }
        }
    }
}

impl std::fmt::Display for Bucket {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::S3(bucket) => write!(f, "s3://{}/{}", bucket.name, bucket.key),
            Self::Gcs(bucket) => write!(f, "gs://{}/{}", bucket.name, bucket.key),
        }
    }
}

/// Splits a path into at most `parts` decoded segments.
fn path_segments(path: &str, parts: usize) -> Vec<String> {
    path.trim_start_matches('/')
        .splitn(parts, '/')
        .map(decode)
        .collect()
}
