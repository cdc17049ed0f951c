//! Loads a Workspace's files from a tree other than its fetched revision.

use std::time::Duration;

use ashlar_controller_model::{
    source::{FetchRequest, LoadedFiles},
    workspace_ref::WorkspaceRef,
};
use ashlar_runner::with_evaluation_limits;
use ashlar_sources::{Content, Fetcher};
use ashlar_store::kube::WorkspaceKeys;
use tokio::time::Instant;

use super::{
    download::RootPackage,
    error::FetchError,
    load::{Scope, load_blocking},
};

/// Selects the files exactly as a fetch of `content` would, with the pins and module credentials of `request`.
pub async fn load(
    fetcher: &Fetcher,
    content: &Content,
    request: &FetchRequest,
    (workspace, keys): (&WorkspaceRef, &WorkspaceKeys),
    timeout: Duration,
) -> Result<LoadedFiles, FetchError> {
    let (fetcher, request, keys) = (fetcher.clone(), request.clone(), keys.clone());
    let package = RootPackage::Cached(content.clone());
    let name = workspace.terraform_workspace.clone();
    let deadline = Instant::now() + timeout;
    tokio::task::spawn_blocking(move || {
        let load = || load_blocking(&package, &request, &name, Scope::Readable, fetcher, deadline);
        let loaded = with_evaluation_limits(load)?;
        Ok(LoadedFiles {
            config_digest: loaded.config_digest(|content| keys.keyed_hash(content)),
            bundle: loaded.bundle,
        })
    })
    .await?
}
