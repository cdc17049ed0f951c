//! Predicts the artifact that Flux's source-controller creates from a Git checkout.
//!
//! The artifact has the regular files that are in the sparse checkout and are not ignored. It retains their executable
//! bits, and has no symbolic links.

mod ignore;

use std::{collections::BTreeMap, fs::File};

use self::ignore::IgnoreRules;
use super::listing::{Blobs, Entry, Listing, identity, read_bounded, read_error, with_revision};
use crate::{
    cache::Content,
    context::FetchContext,
    error::{FetchError, Result, quoted},
    limits::format_bytes,
    tree::{has_directory, split_path},
};

const IGNORE_FILE: &str = ".sourceignore";
/// The combined size limit of all `.sourceignore` files. It bounds the time for matching one path, and the memory for all
/// patterns.
const MAX_IGNORE_BYTES: u64 = 1 << 20;

/// Filters `checkout` with a GitRepository's `spec.ignore` and `spec.sparseCheckout`. This blocks.
pub(crate) fn flux_artifact(
    context: &FetchContext,
    checkout: &Content,
    ignore: &str,
    sparse_checkout: &[String],
) -> Result<Content> {
    let checkout_id = identity(checkout);
    let mut key: Vec<&str> = vec!["flux artifact v1", &checkout_id, ignore];
    key.extend(sparse_checkout.iter().map(String::as_str));
    if let Some(content) = context.cache.read_index(&key)? {
        return Ok(with_revision(content, &checkout.revision));
    }

    let mut blobs = Blobs::default();
    let listing = select_sparse(blobs.list(checkout)?, sparse_checkout)?;
    let rules = IgnoreRules::new(&read_ignore_files(checkout, &listing)?, ignore);

    let staging = context.cache.staging()?;
    let mut tree = context.tree_builder(&staging);
    for (path, entry) in &listing {
        context.check_deadline()?;
        if !matches!(entry, Entry::Link(_)) && !rules.excludes(path) {
            blobs.unpack(path, entry, &mut tree)?;
        }
    }

    let content = context
        .cache
        .insert(&staging, tree.finish()?, &checkout.revision)?;
    context.cache.write_index(&key, &content)?;
    Ok(content)
}

/// Retains the entries of a sparse checkout. Flux compares text prefixes, so `app` also selects `apps/main.tf`.
fn select_sparse(mut listing: Listing, dirs: &[String]) -> Result<Listing> {
    if dirs.is_empty() {
        return Ok(listing);
    }
    let prefixes: Vec<&str> = dirs
        .iter()
        .map(|dir| dir.strip_prefix("./").unwrap_or(dir))
        .collect();
    listing.retain(|path, _| prefixes.iter().any(|prefix| path.starts_with(*prefix)));

    for dir in dirs {
        let names: Vec<&str> = dir.split('/').filter(|name| !matches!(*name, "" | ".")).collect();
        let path = names.join("/");
        if !path.is_empty() && !listing.contains_key(&path) && !has_directory(&listing, &path) {
            return Err(FetchError::absent(format!(
                "The sparse checkout path {} does not exist in this revision, so Flux cannot create an artifact. \
                 Restore the directory, or remove it from the GitRepository's spec.sparseCheckout.",
                quoted(dir)
            )));
        }
    }
    Ok(listing)
}

/// Reads the text of each `.sourceignore` file, by directory.
fn read_ignore_files(checkout: &Content, listing: &Listing) -> Result<BTreeMap<String, String>> {
    let mut texts = BTreeMap::new();
    let mut remaining = MAX_IGNORE_BYTES;
    for path in listing.keys() {
        let (dir, name) = split_path(path);
        // Flux follows a link with this name, and the checkout has a copy of the link's target.
        let location = checkout.folder.join(path);
        if name != IGNORE_FILE || !location.is_file() {
            continue;
        }

        let Some(bytes) = read_bounded(File::open(location).map_err(read_error)?, remaining)? else {
            return Err(FetchError::refused(format!(
                "The repository's {IGNORE_FILE} files exceed the combined limit of {}.",
                format_bytes(MAX_IGNORE_BYTES)
            )));
        };
        remaining -= bytes.len() as u64;
        texts.insert(dir.to_owned(), String::from_utf8_lossy(&bytes).into_owned());
    }
    Ok(texts)
}
