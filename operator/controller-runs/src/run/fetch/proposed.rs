//! Loads a Workspace's files from a tree other than its fetched revision.
//!
//! The preview of a pull request uses this for the merged files. It gets the same files and digest as a fetch after the
//! merge would. A PlanRequest uses it for an upload, or for the source that its manifest selects.

use std::time::Duration;

use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    sources::{
        path::prefix,
        source::{FetchRequest, LoadedFiles, SourceLocation},
    },
};
use ashlar_runner::SourceView;
use ashlar_sources::Content;
use ashlar_store::kube::WorkspaceKeys;

use super::{
    Loader,
    download::{RootPackage, download, latest_revision},
    error::FetchError,
    known::Purpose,
    load::Scope,
    shared::SharedFetcher,
};

/// Returns the digest that [`load`] would return, without loading `content`. This requires an earlier load of the
/// Workspace that had the same inputs, and whose files are unchanged in `content`. Otherwise the result is `None`.
pub async fn known_digest(
    fetcher: &SharedFetcher,
    content: &Content,
    request: &FetchRequest,
    workspace: &WorkspaceRef,
) -> Option<String> {
    let summary = fetcher.known().find(workspace, request, content).await?;
    Some(summary.config_digest)
}

/// Selects the files exactly as a fetch of `content` would. `request` supplies the credentials for remote modules, and
/// the *pins*, which are the module revisions that earlier fetches selected.
pub async fn load(
    fetcher: &SharedFetcher,
    content: &Content,
    request: &FetchRequest,
    (workspace, keys): (&WorkspaceRef, &WorkspaceKeys),
    timeout: Duration,
) -> Result<LoadedFiles, FetchError> {
    let loader = Loader {
        fetcher,
        workspace,
        keys,
        timeout,
    };
    let loaded = loader
        .load(RootPackage::Cached(content.clone()), request, Scope::Readable)
        .await?;
    let summary = loaded.summary(|bytes| keys.keyed_hash(bytes));

    let owner = (workspace, Purpose::Preview);
    fetcher
        .known()
        .record(owner, request, (content, &loaded.reads), &summary)
        .await;
    Ok(LoadedFiles {
        config_digest: summary.config_digest,
        has_errors: loaded.has_errors,
        bundle: loaded.bundle,
    })
}

/// Fetches the latest revision of the request's own source, and selects its files. Also returns that revision.
pub async fn load_latest(
    loader: &Loader<'_>,
    request: &FetchRequest,
) -> Result<(LoadedFiles, String), FetchError> {
    let location = match latest_revision(loader.fetcher, request).await? {
        Some(revision) => request.location.at(&revision),
        None => request.location.clone(),
    };
    let download = download(loader.fetcher, request, &location).await?;
    let loaded = loader.load(download.package, request, Scope::Readable).await?;

    let mut files = LoadedFiles {
        config_digest: loaded.config_digest(|bytes| loader.keys.keyed_hash(bytes)),
        has_errors: loaded.has_errors,
        bundle: loaded.bundle,
    };
    // An upload has only some parts of its directory tree, so a run must not conclude that other files do not exist.
    if let SourceLocation::Inline(upload) = &location
        && !upload.directories.is_empty()
    {
        let mut view = SourceView::default();
        view.add_path(&format!("{}.terraform", prefix(&upload.root)));
        for path in &upload.directories {
            view.add_path(path);
        }
        files.bundle.directories = view.encode();
        files
            .bundle
            .executables
            .extend(upload.executables.iter().cloned());
    }
    Ok((files, download.revision))
}
