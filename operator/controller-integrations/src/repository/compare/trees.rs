//! Downloads a pull request and its target branch, and merges them. Workspaces with the same source share the work.
//!
//! The *head* is the latest commit of the pull request. The *merge base* is the common ancestor of the head and the
//! target branch. The two *sides* of the merge are the head and the target branch.

use std::sync::Arc;

use ashlar_controller_reconciler::once_map::OnceMap;
use ashlar_sources::{Content, Credentials, FetchError, Fetcher, GitSource, Reference, missing_submodules};
use tokio::sync::Semaphore;

use crate::repository::model::branch::FluxFilter;

/// Limits the downloads of one Repository, so that a slow server occupies nothing that other namespaces need.
const MAX_DOWNLOADS: usize = 2;

#[derive(Clone, PartialEq)]
pub(super) struct TargetBranch {
    pub(super) url: String,
    pub(super) credentials: Credentials,
    pub(super) submodules: bool,
    pub(super) name: String,
}

#[derive(Clone, PartialEq)]
pub(super) struct TreeRequest {
    pub(super) target: TargetBranch,
    pub(super) flux: Option<FluxFilter>,
    pub(super) head: String,
    pub(super) merge_base: Option<String>,
}

pub(super) struct Trees {
    /// The files of the target branch. For the merge base, see `ancestor`.
    pub(super) base: Content,
    pub(super) merged: Content,
    /// The merge base. `None` if there is none, or if it is the target branch's commit.
    pub(super) ancestor: Option<Content>,
    pub(super) conflicts: Vec<Conflict>,
    /// The submodules that were not downloaded. A change of their commits is invisible.
    pub(super) missing_submodules: Vec<String>,
}

impl Trees {
    /// Whether a conflicting file may have been renamed. Git would then merge the changes into the new path, and
    /// comparing `base` with `merged` could miss them. That comparison does reveal every other conflict.
    pub(super) fn may_have_moved_conflict(&self) -> bool {
        self.conflicts.iter().any(|conflict| conflict.may_be_moved)
    }
}

/// A path that both sides changed, and that Ashlar could not merge. `merged` has the head's version of the path. Git
/// merges more cases than Ashlar does, so the real merge may still succeed.
#[derive(Clone)]
pub(super) struct Conflict {
    path: String,
    /// Whether one side lacks the path. If that side renamed the file, Git merges the changes into the new path.
    may_be_moved: bool,
}

/// Returns the path of the first conflict whose real merge may change a Workspace's files.
///
/// `uses_new_file` is set if the Workspace uses a file that the merge base lacks. Such a file may be a conflicting file
/// under a new name.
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

type Branches = OnceMap<TargetBranch, Result<Content, FetchError>>;

/// Limits the concurrent downloads of one Repository, and lets previews share their results.
///
/// A *step* is one iteration of the Repository's task. Only previews that start in the same step share a result,
/// because the result of an earlier step could be older than the push that caused a preview.
#[derive(Clone)]
pub(crate) struct Downloads {
    slots: Arc<Semaphore>,
    branches: Arc<Branches>,
    trees: Arc<OnceMap<TreeRequest, Result<Arc<Trees>, FetchError>>>,
}

impl Default for Downloads {
    fn default() -> Self {
        Self {
            slots: Arc::new(Semaphore::new(MAX_DOWNLOADS)),
            branches: Arc::default(),
            trees: Arc::default(),
        }
    }
}

impl Downloads {
    /// The downloads for one step of the task. They share the concurrency limit with `self`, but no results.
    pub(crate) fn for_step(&self) -> Self {
        Self {
            slots: self.slots.clone(),
            ..Self::default()
        }
    }

    /// The downloads for one pull request. They share the limit and the target branches with `self`. The merged trees are
    /// separate, so that they can leave the cache when the previews of this pull request have ended.
    pub(crate) fn for_request(&self) -> Self {
        Self {
            trees: Arc::default(),
            ..self.clone()
        }
    }

    pub(super) async fn trees(
        &self,
        fetcher: &Fetcher,
        request: &TreeRequest,
    ) -> Result<Arc<Trees>, FetchError> {
        let work = async {
            let _slot = self.slots.acquire().await;
            Box::pin(fetch(fetcher, &self.branches, request))
                .await
                .map(Arc::new)
        };
        self.trees.get(request, work).await
    }
}

async fn fetch(fetcher: &Fetcher, branches: &Branches, request: &TreeRequest) -> Result<Trees, FetchError> {
    let target = &request.target;
    let git = |reference| async move {
        let mut source = GitSource::new(&target.url, reference);
        source.submodules = target.submodules;
        fetcher.git(&source, &target.credentials).await
    };
    let (mut base, head) = tokio::try_join!(
        branches.get(target, git(Reference::Branch(target.name.clone()))),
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

    // If the list of submodules is unreadable, one could be anywhere. The empty path stands for the whole tree.
    let missing =
        |content: &Content| missing_submodules(&content.folder).unwrap_or_else(|_| vec![String::new()]);
    let omitted = [missing(&base), missing(&merged)].concat();

    if let Some(flux) = &request.flux {
        for content in [&mut base, &mut merged] {
            let revision = content.revision.clone();
            *content = fetcher
                .as_flux_artifact(content, flux.ignore.as_deref(), &flux.sparse_checkout)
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
