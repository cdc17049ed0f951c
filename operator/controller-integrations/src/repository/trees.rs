//! Downloads a pull request and its target branch, and merges them. Workspaces with the same source share the work.

use std::{
    collections::BTreeMap,
    sync::{Arc, Weak},
};

use ashlar_sources::{Content, Credentials, FetchError, Fetcher, GitSource, Reference, missing_submodules};
use parking_lot::Mutex;
use tokio::sync::{OnceCell, Semaphore};

use super::origin::FluxFilter;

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
    /// The latest known commit of the target branch. Once it changes, an earlier download of the branch may be outdated.
    pub(super) fetched: Option<String>,
}

#[derive(Clone)]
pub(super) struct Trees {
    /// The target branch.
    pub(super) base: Content,
    pub(super) merged: Content,
    /// The merge base, unless it is the target branch's commit.
    pub(super) ancestor: Option<Content>,
    pub(super) conflicts: Vec<Conflict>,
    /// The submodules that were not downloaded. A change of their commits is invisible.
    pub(super) missing_submodules: Vec<String>,
}

/// A path that both sides changed, and for which `merged` has the head's version. Git may still be able to merge it.
#[derive(Clone)]
pub(super) struct Conflict {
    path: String,
    /// Whether one side lacks the path. If that side renamed the file, Git merges the changes into the new path.
    may_be_moved: bool,
}

/// A conflict whose merge may change a Workspace's files. `uses_new_file` is set if the merge base lacks one of them.
pub(super) fn relevant_conflict(
    conflicts: &[Conflict],
    is_used: impl Fn(&str) -> bool,
    uses_new_file: bool,
) -> Option<String> {
    let is_relevant =
        |conflict: &&Conflict| is_used(&conflict.path) || (conflict.may_be_moved && uses_new_file);
    conflicts
        .iter()
        .find(is_relevant)
        .map(|conflict| conflict.path.clone())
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
    let (mut merged, ancestor, paths) = match &request.merge_base {
        Some(commit) if *commit != base.revision => {
            let ancestor = git(Reference::Commit(commit.clone())).await?;
            let merged = fetcher.merge(&ancestor, &base, &head).await?;
            (merged.content, Some(ancestor), merged.conflicts)
        }
        _ => (head, None, Vec::new()),
    };
    let conflicts = Vec::from_iter(paths.into_iter().map(|path| {
        Conflict {
            may_be_moved: [&base, &merged]
                .iter()
                .any(|side| !side.folder.join(&path).is_file()),
            path,
        }
    }));
    // If the list is unreadable, a submodule can be anywhere.
    let missing =
        |content: &Content| missing_submodules(&content.folder).unwrap_or_else(|_| vec![String::new()]);
    let omitted = [missing(&base), missing(&merged)].concat();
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
        ancestor,
        conflicts,
        missing_submodules: omitted,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_conflict_matters_if_its_file_is_used_or_may_have_become_a_used_one() {
        for (is_used, may_be_moved, uses_new_file, expected) in [
            (true, false, false, true),
            (false, true, true, true),
            (false, true, false, false),
            (false, false, true, false),
        ] {
            let path = "modules/old/main.tf".to_owned();
            let found = relevant_conflict(&[Conflict { path, may_be_moved }], |_| is_used, uses_new_file);
            assert_eq!(
                found.is_some(),
                expected,
                "{is_used} {may_be_moved} {uses_new_file}"
            );
        }
    }
}
