//! Loads a Workspace's files from a tree other than its fetched revision.
//!
//! The preview of a pull request uses this for the merged files. It gets the same files and digest as a fetch after the
//! merge would.

use std::time::Duration;

use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    sources::source::{FetchRequest, LoadedFiles},
};
use ashlar_runner::with_evaluation_limits;
use ashlar_sources::Content;
use ashlar_store::kube::WorkspaceKeys;
use tokio::time::Instant;

use super::{
    download::RootPackage,
    error::FetchError,
    known::Purpose,
    load::{Scope, load_blocking},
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
    let work = {
        let fetcher = fetcher.clone();
        let request = request.clone();
        let keys = keys.clone();
        let package = RootPackage::Cached(content.clone());
        let name = workspace.terraform_workspace.clone();
        let deadline = Instant::now() + timeout;
        move || {
            let load = || load_blocking(&package, &request, &name, Scope::Readable, fetcher, deadline);
            let loaded = with_evaluation_limits(load)?;
            let summary = loaded.summary(|bytes| keys.keyed_hash(bytes));
            Ok::<_, FetchError>((summary, loaded))
        }
    };
    let (summary, loaded) = tokio::task::spawn_blocking(work).await??;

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
