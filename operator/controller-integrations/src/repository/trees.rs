//! Downloads a pull request and its target branch, and merges them. Workspaces with the same source share the work.

use std::{
    collections::BTreeMap,
    sync::{Arc, Weak},
};

use ashlar_sources::{Content, Credentials, FetchError, Fetcher, GitSource, Reference};
use parking_lot::Mutex;
use tokio::sync::{OnceCell, Semaphore};

use super::target::FluxFilter;

/// Limits the downloads of one Repository, so that a slow server occupies nothing that other namespaces need.
const MAX_DOWNLOADS: usize = 2;

#[derive(Clone, PartialEq)]
pub(super) struct TreeRequest {
    pub(super) url: String,
    pub(super) credentials: Credentials,
    pub(super) submodules: bool,
    pub(super) flux: Option<FluxFilter>,
    pub(super) target_branch: String,
    pub(super) head: String,
    pub(super) merge_base: Option<String>,
    /// The Workspace's own commit. Once it changes, an earlier download of the branch may be outdated.
    pub(super) fetched: Option<String>,
}

#[derive(Clone)]
pub(super) struct Trees {
    /// The target branch.
    pub(super) base: Content,
    pub(super) merged: Content,
    /// The paths for which `merged` has the head's version, because both sides changed them.
    pub(super) conflicts: Vec<String>,
}

pub(super) struct Download {
    request: TreeRequest,
    result: OnceCell<Result<Trees, FetchError>>,
}

pub(super) struct Downloads {
    /// A download is shared for as long as a preview holds it.
    shared: Mutex<BTreeMap<String, Vec<Weak<Download>>>>,
    slots: Semaphore,
}

impl Default for Downloads {
    fn default() -> Self {
        Self {
            shared: Mutex::default(),
            slots: Semaphore::new(MAX_DOWNLOADS),
        }
    }
}

impl Downloads {
    pub(super) fn share(&self, request: TreeRequest) -> Arc<Download> {
        let mut shared = self.shared.lock();
        shared.retain(|_, downloads| {
            downloads.retain(|download| download.strong_count() > 0);
            !downloads.is_empty()
        });
        let downloads = shared.entry(request.head.clone()).or_default();
        let mut live = downloads.iter().filter_map(Weak::upgrade);
        live.find(|download| download.request == request)
            .unwrap_or_else(|| {
                let result = OnceCell::new();
                let download = Arc::new(Download { request, result });
                downloads.push(Arc::downgrade(&download));
                download
            })
    }

    pub(super) async fn trees(&self, fetcher: &Fetcher, download: &Download) -> Result<Trees, FetchError> {
        let work = || async {
            let _slot = self.slots.acquire().await;
            fetch(fetcher, &download.request).await
        };
        download.result.get_or_init(work).await.clone()
    }
}

async fn fetch(fetcher: &Fetcher, request: &TreeRequest) -> Result<Trees, FetchError> {
    let git = |reference| async move {
        let mut source = GitSource::new(&request.url, reference);
        source.submodules = request.submodules;
        fetcher.git(&source, &request.credentials).await
    };
    let (mut base, head) = tokio::try_join!(
        git(Reference::Branch(request.target_branch.clone())),
        git(Reference::Commit(request.head.clone())),
    )?;
    let (mut merged, conflicts) = match &request.merge_base {
        Some(commit) if *commit != base.revision => {
            let ancestor = git(Reference::Commit(commit.clone())).await?;
            let merged = fetcher.merge(&ancestor, &base, &head).await?;
            (merged.content, merged.conflicts)
        }
        _ => (head, Vec::new()),
    };
    if let Some(flux) = &request.flux {
        for content in [&mut base, &mut merged] {
            let (ignore, revision) = (flux.ignore.as_deref(), content.revision.clone());
            *content = fetcher
                .as_flux_artifact(content, ignore, &flux.sparse_checkout)
                .await?;
            content.revision = revision;
        }
    }
    Ok(Trees {
        base,
        merged,
        conflicts,
    })
}
