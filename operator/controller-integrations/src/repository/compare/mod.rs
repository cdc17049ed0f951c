//! Previews one pull request for one Workspace: merges the branches, compares the Workspace's files before and after, and plans
//! them if they or their inputs differ.
//!
//! If a Workspace's inputs or files cannot be read, that comparison is impossible. Such a Workspace must not fail the
//! preview of every pull request. It therefore counts as unaffected if the pull request is *out of its reach*, which
//! means that the pull request changes no file that the Workspace could possibly use.
//!
//! | Module | Purpose |
//! |---|---|
//! | `trees` | Downloads both branches, and merges them |
//! | `files` | Loads the Workspace's files from the target branch and from the merge, and compares them |
//! | `reach` | Compares every file that the Workspace could use, if its files cannot be loaded |
//! | `removal` | The result for a pull request that removes the root module |
//! | `manifests`, `submitted` | Compares the manifests, and previews one that CI has submitted |

mod files;
pub(super) mod manifests;
mod reach;
mod removal;
mod submitted;
pub(super) mod trees;

use std::sync::Arc;

use ashlar_controller_model::{
    settings::inputs::ObjectData,
    sources::source::{FetchRequest, SourceLocation},
};
use ashlar_controller_reconciler::workspace::proposal::Proposal;
use ashlar_githost::same_repository;
use ashlar_sources::{Credentials, FetchError};
use kube::ResourceExt;

use self::{
    files::{DifferentFiles, FileChange},
    reach::Reach,
    trees::{Downloads, TargetBranch, TreeRequest, Trees},
};
use super::model::{branch::Branch, places::AT_LIMIT, target::Target};
use crate::preview::{
    evaluation::{Evaluation, PlannedFiles},
    planner::{AdmittedPreview, Planner, source_failed},
    tasks::Cancellation,
};

/// The preview of one pull request for one Workspace.
pub(super) struct MergePreview {
    pub(super) planner: Planner,
    pub(super) target: Target,
    pub(super) number: i64,
    pub(super) target_branch: String,
    pub(super) merge_base: Option<String>,
    /// Whether the pull request is one of the `maxOpen` that may be planned. If not, its files are only compared.
    pub(super) has_place: bool,
    pub(super) repository: RepositoryAccess,
    pub(super) downloads: Downloads,
}

/// The Repository's URL and credentials. They are used to download the branches if the Workspace has a Flux source, or
/// cannot read its own source. They are never passed to a run.
pub(super) struct RepositoryAccess {
    pub(super) url: String,
    pub(super) secret: ObjectData,
}

impl RepositoryAccess {
    fn branch(&self, name: &str) -> Result<TargetBranch, FetchError> {
        Ok(TargetBranch {
            url: self.url.clone(),
            credentials: Credentials::from_secret(&self.secret)?,
            submodules: false,
            name: name.to_owned(),
        })
    }
}

impl MergePreview {
    pub(super) async fn run(self, mut cancellation: Cancellation) -> Evaluation {
        if let Some(submitted) = self.target.submitted.clone() {
            return match self.into_submitted(submitted.request) {
                Ok(preview) => Box::pin(preview.run(cancellation)).await,
                Err(evaluation) => evaluation,
            };
        }

        let prepared = tokio::select! {
            prepared = Box::pin(self.prepare()) => prepared,
            () = cancellation.requested() => return Evaluation::Interrupted,
        };

        match prepared {
            Ok(admitted) => self.planner.run(admitted, cancellation).await,
            Err(evaluation) => evaluation,
        }
    }

    /// Downloads and compares the files, and waits for a slot to plan them. If no plan is needed or possible, the error
    /// is the final result of the preview, which can also be a success such as `Unaffected`.
    async fn prepare(&self) -> Result<AdmittedPreview, Evaluation> {
        if let Some(cause) = self.target.unavailable {
            let waiting = Evaluation::Waiting(cause.message().to_owned());
            return Err(self.unless_out_of_reach(waiting, None).await);
        }
        let proposal = match self.planner.read_proposal().await {
            Ok(proposal) => proposal,
            Err(problem) => return Err(self.unless_out_of_reach(problem.into(), None).await),
        };
        let trees = match self.download(&proposal.fetch).await {
            Ok(trees) => trees,
            Err(failure) => return Err(self.unless_out_of_reach(failure, Some(&proposal.fetch)).await),
        };

        match files::compare(&self.planner, &proposal, &trees, self.target.commit()).await {
            FileChange::Same(Some(conflict)) => Err(Evaluation::Conflict(conflict)),
            FileChange::Same(None) if self.hides_submodules(&proposal.fetch, &trees) => {
                Err(self.not_allowed())
            }
            FileChange::Same(None) => Err(Evaluation::Unaffected),
            FileChange::RootRemoved if self.planner.is_allowed() => {
                Err(removal::evaluate(&self.target.workspace))
            }
            FileChange::RootRemoved => Err(self.not_allowed()),
            FileChange::Different(files) => self.admit(&proposal, trees, *files).await,
        }
    }

    /// Decides whether files that differ are planned, and waits for a slot if so. The error is as in `prepare`.
    async fn admit(
        &self,
        proposal: &Proposal<'_>,
        trees: Arc<Trees>,
        files: DifferentFiles,
    ) -> Result<AdmittedPreview, Evaluation> {
        if files.is_broken && self.is_out_of_reach(trees.clone(), Some(&proposal.fetch)).await {
            return Err(Evaluation::Unaffected);
        }
        if !self.planner.is_allowed() {
            return Err(self.not_allowed());
        }

        // If the files were already broken and cannot be loaded after the merge, no plan will run. That failure is reported
        // immediately, even if the pull request exceeds `maxOpen`.
        let is_hopeless = files.is_broken && files.merged.is_err();
        if !self.has_place && !is_hopeless {
            return Err(Evaluation::Queued(AT_LIMIT.to_owned()));
        }

        let merged = files.merged.map_err(source_failed)?;
        let origin = PlannedFiles {
            base_commit: trees.base.revision.clone(),
            uses_other_files: files.uses_other_files,
            conflict: files.conflict,
            notes: self.notes(),
            ..PlannedFiles::default()
        };
        self.planner.admit(proposal, &trees.merged, merged, origin).await
    }

    /// The result for a fork's commit that no user has allowed yet.
    fn not_allowed(&self) -> Evaluation {
        let workspace = &self.target.workspace;
        Evaluation::Waiting(format!(
            "This commit is from a fork. Read it, and then run: kubectl ashlar preview {} -n {} --pull-request {} --commit {}",
            workspace.name_any(),
            workspace.namespace().unwrap_or_default(),
            self.number,
            self.planner.change.revision
        ))
    }

    /// Notes for the user on how the planned files may differ from those that the Workspace gets after the merge.
    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.merge_base.is_none() {
            notes.push(
                "The branches have no common commit, so the head was planned without a merge.".to_owned(),
            );
        }
        if self.target.flux.as_ref().is_some_and(|flux| flux.has_includes) {
            notes.push(
                "The files in the GitRepository's spec.include are not part of the preview.".to_owned(),
            );
        }
        notes
    }

    /// Downloads the trees as the Workspace would fetch its source.
    async fn download(&self, fetch: &FetchRequest) -> Result<Arc<Trees>, Evaluation> {
        let mut branch = match (&self.target.branch, &fetch.location) {
            (Branch::Unknown(message), _) => return Err(source_failed(message)),
            (_, SourceLocation::Git { url, .. }) => {
                self.branch_at(url, fetch.source_credentials().map_err(source_failed)?)
            }
            _ => self.branch_of_repository()?,
        };

        // The author of a fork chooses the URLs of its submodules, so they are downloaded only after a
        // user has allowed the commit.
        branch.submodules = self.wants_submodules(fetch) && self.planner.is_allowed();
        self.trees(branch).await
    }

    fn wants_submodules(&self, fetch: &FetchRequest) -> bool {
        match &fetch.location {
            SourceLocation::Git { submodules, .. } => *submodules,
            _ => self.target.flux.as_ref().is_some_and(|flux| flux.submodules),
        }
    }

    /// Whether submodules were omitted only because no user has allowed a fork's commit. The pull request may change a
    /// submodule, so equal files then do not prove that the Workspace is unaffected.
    fn hides_submodules(&self, fetch: &FetchRequest, trees: &Trees) -> bool {
        self.wants_submodules(fetch) && !self.planner.is_allowed() && !trees.missing_submodules.is_empty()
    }

    fn branch_at(&self, url: &str, credentials: Credentials) -> TargetBranch {
        TargetBranch {
            url: url.to_owned(),
            credentials,
            submodules: false,
            name: self.target_branch.clone(),
        }
    }

    fn branch_of_repository(&self) -> Result<TargetBranch, Evaluation> {
        self.repository.branch(&self.target_branch).map_err(source_failed)
    }

    async fn trees(&self, target: TargetBranch) -> Result<Arc<Trees>, Evaluation> {
        let request = TreeRequest {
            target,
            flux: self.target.flux.clone(),
            head: self.planner.change.revision.clone(),
            merge_base: self.merge_base.clone(),
        };
        let fetcher = self.planner.services.previews.fetcher();
        self.downloads
            .trees(fetcher, &request)
            .await
            .map_err(source_failed)
    }

    /// Returns `Unaffected` if the pull request changes nothing that the Workspace could use, and otherwise `result`.
    ///
    /// This is for a Workspace that cannot read its source, so the files are downloaded with the Repository's credentials.
    async fn unless_out_of_reach(&self, result: Evaluation, fetch: Option<&FetchRequest>) -> Evaluation {
        let git = self.target.workspace.spec.source.git.as_ref();
        if git.is_some_and(|git| !same_repository(&git.url, &self.repository.url)) {
            return result;
        }
        let Ok(branch) = self.branch_of_repository() else {
            return result;
        };

        match self.trees(branch).await {
            Ok(trees) if self.is_out_of_reach(trees.clone(), fetch).await => Evaluation::Unaffected,
            // The download failed. Report that instead of the wait, because a failed preview is retried
            // and a waiting one is not.
            Err(failure) if matches!(result, Evaluation::Waiting(_)) => failure,
            Ok(_) | Err(_) => result,
        }
    }

    /// Whether it is certain that the pull request changes no file or planned output that the Workspace could use.
    async fn is_out_of_reach(&self, trees: Arc<Trees>, fetch: Option<&FetchRequest>) -> bool {
        if !self.planner.preview.upstream_outputs.is_empty() || trees.may_have_moved_conflict() {
            return false;
        }
        let workspace = &self.target.workspace;
        let reach = Reach::of(&workspace.spec, fetch, trees.missing_submodules.clone());

        let namespace = workspace.namespace().unwrap_or_default();
        let _permit = self.planner.services.previews.comparisons.admit(&namespace).await;
        let compare = move || reach.is_unchanged(&trees.base.folder, &trees.merged.folder);
        matches!(tokio::task::spawn_blocking(compare).await, Ok(Ok(true)))
    }
}
