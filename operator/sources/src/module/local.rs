//! Copies a local directory or archive into the cache. Only the CLI allows such sources.

use std::{fs::File, path::PathBuf};

use ashlar_net::address::{Address, decode};

use crate::{
    archive::{self, ArchiveFormat},
    cache::Content,
    context::{FetchContext, run_blocking},
    error::{FetchError, Result, local_path_error},
};

/// These directories can be large, and are never part of a module.
const EXCLUDED: [&str; 2] = [".git", ".terraform"];

pub(super) async fn fetch_local(context: &FetchContext, mut address: Address) -> Result<Content> {
    if context.http.egress.is_restricted() {
        return Err(local_path_error(address));
    }

    let requested = address.take_parameter("archive");
    let path = PathBuf::from(decode(&address.path));
    let format = match requested.as_deref() {
        Some("false" | "0") => None,
        Some(name) => ArchiveFormat::from_name(name),
        None => ArchiveFormat::from_path(&address.path),
    };

    run_blocking(context, move |context| {
        let staging = context.cache.staging()?;
        let mut tree = context.tree_builder(&staging);
        if path.is_dir() {
            tree.copy_dir(&path, "", &EXCLUDED)?;
        } else if let Some(format) = format {
            let file = File::open(&path)
                .map_err(|error| FetchError::absent(format!("Failed to read {address}: {error}.")))?;
            archive::unpack(file, format, &mut tree)?;
        } else {
            return Err(FetchError::absent(format!(
                "{address} is not a directory or an archive. Check the path."
            )));
        }

        let tree = tree.finish()?;
        let revision = tree.digest.clone();
        context.cache.insert(&staging, tree, &revision)
    })
    .await
}
