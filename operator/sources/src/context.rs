//! The resources of one download, and the final step that all sources share: unpacking into the cache.

use std::{fs::File, time::Instant};

use crate::{
    archive::{self, ArchiveFormat},
    cache::{Cache, Content, Staging},
    error::{FetchError, FetchErrorKind, Result},
    http::HttpClient,
    limits::timeout_error,
    tree::TreeBuilder,
};

/// The HTTP client, cache and deadline of one download.
#[derive(Clone)]
pub(crate) struct FetchContext {
    pub(crate) http: HttpClient,
    pub(crate) cache: Cache,
    pub(crate) deadline: Instant,
}

impl FetchContext {
    /// Starts the time limit of a download.
    pub(crate) fn new(http: &HttpClient, cache: &Cache) -> Self {
        Self {
            http: http.clone(),
            cache: cache.clone(),
            deadline: Instant::now() + http.limits.time,
        }
    }

    /// Returns a copy whose time limit starts again.
    pub(crate) fn with_new_deadline(&self) -> Self {
        Self::new(&self.http, &self.cache)
    }

    pub(crate) fn check_deadline(&self) -> Result<()> {
        if Instant::now() > self.deadline {
            return Err(timeout_error(&self.http.limits));
        }
        Ok(())
    }

    pub(crate) fn tree_builder(&self, staging: &Staging) -> TreeBuilder {
        TreeBuilder::new(&staging.tree_dir, &self.http.limits, self.deadline)
    }

    /// Unpacks an archive into the cache. This blocks, and the caller must have verified any checksum.
    pub(crate) fn store_archive(
        &self,
        staging: &Staging,
        file: File,
        format: ArchiveFormat,
        revision: &str,
    ) -> Result<Content> {
        let mut tree = self.tree_builder(staging);
        archive::unpack(file, format, &mut tree)?;
        self.cache.insert(staging, tree.finish()?, revision)
    }
}

/// Runs `work` with a copy of the context, on a thread that may block.
pub(crate) async fn run_blocking<T: Send + 'static>(
    context: &FetchContext,
    work: impl FnOnce(FetchContext) -> Result<T> + Send + 'static,
) -> Result<T> {
    let context = context.clone();
    let result = tokio::task::spawn_blocking(move || work(context)).await;
    result.unwrap_or_else(|error| {
        let text = format!("Internal error while fetching a source: {error}. Please report this bug.");
        Err(FetchError::new(FetchErrorKind::Local, text))
    })
}
