//! Previews one pull request for one Workspace: compares the files before and after the merge, and plans them if they differ.

use std::{pin::pin, sync::Arc};

use ashlar_api::{Reason, Run as RunObject};
use ashlar_controller_model::{
    field_manager::post_params,
    inputs::ObjectData,
    message::api_error,
    preview::PreviewInfo,
    request::RunRequest,
    result::{Outcome, RunError},
    run_state::Run,
    source::{FetchRequest, LoadedFiles, SourceLocation},
};
use ashlar_controller_reconciler::{
    policy::Problem,
    workspace::{
        finished_plan,
        proposal::{Proposal, ProposedSource},
    },
};
use ashlar_controller_runs::run::{
    fetch::{error::FetchError, proposed},
    queue::Permit,
};
use ashlar_sources::{Content, Credentials};
use futures::FutureExt;
use kube::{Api, ResourceExt};
use tokio::sync::watch;

use super::{
    entry::{Evaluation, Origin, Planned},
    target::{Branch, Target},
    trees::{Downloads, TreeRequest, Trees},
};
use crate::task::Services;

pub(super) struct Subject {
    pub(super) services: Arc<Services>,
    pub(super) downloads: Arc<Downloads>,
    pub(super) target: Target,
    pub(super) preview: PreviewInfo,
    pub(super) target_branch: String,
    pub(super) head: String,
    pub(super) merge_base: Option<String>,
    pub(super) is_fork: bool,
    /// False for a fork's commit that no user has allowed.
    pub(super) is_allowed: bool,
    /// The URL and the credentials with which a Flux source's commits are downloaded. They never reach a run.
    pub(super) repository: (String, ObjectData),
}

/// How a Workspace's files after the merge relate to the target branch.
struct Comparison {
    /// Whether they include files of the target branch that the Workspace does not use yet.
    uses_other_files: bool,
    /// A file that both branches changed, and that the Workspace uses before or after the merge.
    conflict: Option<String>,
}

pub(super) async fn run(subject: Subject, mut cancel: watch::Receiver<()>) -> Evaluation {
    let context = &subject.services.context;
    let prepare = async {
        let proposal = Proposal::read(context, &subject.target.workspace).await?;
        let (request, origin, permit) = Box::pin(subject.prepare(&proposal)).await?;
        Ok((request, proposal.keys, origin, permit))
    };
    // The sender is dropped to cancel.
    let (request, keys, origin, _permit) = tokio::select! {
        prepared = prepare => match prepared {
            Ok(prepared) => prepared,
            Err(evaluation) => return evaluation,
        },
        _ = cancel.changed() => return Evaluation::Interrupted,
    };
    let cancelled = async { drop(cancel.changed().await) };
    let run = Box::pin(subject.services.previews.run(request, keys, cancelled)).await;
    let name = subject.record(&run).await;
    match run.result().map(|result| result.outcome.clone()) {
        Some(Ok(Outcome::Planned { plan, contents, .. })) => Evaluation::Planned(Box::new(Planned {
            plan: *plan,
            changes: contents.unwrap_or_default().changes,
            origin,
            run: name,
        })),
        Some(Err(RunError::Failed { reason, message })) => {
            Evaluation::Failed(Problem { reason, message }, name)
        }
        Some(Err(RunError::LockHeld(_))) => Evaluation::Locked,
        _ => Evaluation::Interrupted,
    }
}

impl From<Problem> for Evaluation {
    fn from(problem: Problem) -> Self {
        Self::Failed(problem, None)
    }
}

fn source_failed(error: impl ToString) -> Evaluation {
    Problem::new(Reason::SourceFailed, error).into()
}

impl Subject {
    /// The error is the result of a preview that needs no run.
    async fn prepare(&self, proposal: &Proposal<'_>) -> Result<(RunRequest, Origin, Permit), Evaluation> {
        let workspace = &self.target.workspace;
        let download = self.downloads.share(self.tree_request(&proposal.fetch)?);
        let previews = &self.services.previews;
        let trees = self.downloads.trees(previews.fetcher(), &download).await;
        let trees = trees.map_err(source_failed)?;
        let changed = self.changed_files(proposal, &trees).await;
        let (files, comparison) = changed.ok_or(Evaluation::Unaffected)?;
        if workspace.spec.suspend {
            return Err(Evaluation::Suspended);
        }
        if !self.is_allowed {
            return Err(Evaluation::NotAllowed);
        }
        let mut files = files.map_err(source_failed)?;
        let mut admission = pin!(previews.plans.admit(&proposal.reference.namespace));
        let permit = match (&mut admission).now_or_never() {
            Some(permit) => permit,
            None => {
                // Thousands of previews can be queued, so they hold no files while they wait.
                drop(files);
                let permit = admission.await;
                files = self.load(proposal, &trees.merged).await.map_err(source_failed)?;
                permit
            }
        };
        let origin = Origin {
            head_commit: self.head.clone(),
            base_commit: trees.base.revision.clone(),
            config_digest: files.config_digest.clone(),
            uses_other_files: comparison.uses_other_files,
            notes: self.notes(comparison.conflict),
        };
        let change = ProposedSource {
            files,
            revision: self.head.clone(),
            is_fork: self.is_fork,
            preview: self.preview.clone(),
        };
        let settings = workspace.spec.pull_requests.as_ref();
        let settings = settings.ok_or(Evaluation::Interrupted)?;
        Ok((proposal.request(settings, change).await?, origin, permit))
    }

    fn tree_request(&self, fetch: &FetchRequest) -> Result<TreeRequest, Evaluation> {
        let (url, credentials, submodules) = match (&self.target.branch, &fetch.location, &self.target.flux) {
            (Branch::Unknown(message), ..) => return Err(source_failed(message)),
            (_, SourceLocation::Git { url, submodules, .. }, _) => {
                let credentials = fetch.source_credentials().map_err(source_failed)?;
                (url, credentials, *submodules)
            }
            (_, _, flux) => {
                let (url, secret) = &self.repository;
                let credentials = Credentials::from_secret(secret).map_err(source_failed)?;
                let submodules = flux.as_ref().is_some_and(|flux| flux.submodules);
                (url, credentials, submodules)
            }
        };
        Ok(TreeRequest {
            url: url.clone(),
            credentials,
            // The author of a fork chooses the URLs of its submodules.
            submodules: submodules && self.is_allowed,
            flux: self.target.flux.clone(),
            target_branch: self.target_branch.clone(),
            head: self.head.clone(),
            merge_base: self.merge_base.clone(),
            fetched: self.target.commit().map(str::to_owned),
        })
    }

    /// The files after the merge, or `None` if the merge changes none that the Workspace can use.
    async fn changed_files(
        &self,
        proposal: &Proposal<'_>,
        trees: &Trees,
    ) -> Option<(Result<LoadedFiles, FetchError>, Comparison)> {
        let comparisons = &self.services.previews.comparisons;
        let _permit = comparisons.admit(&proposal.reference.namespace).await;
        let merged = self.load(proposal, &trees.merged).await;
        if let (Ok(merged), Some(fetched)) = (&merged, &proposal.fetch.fetched)
            && self.target.commit() == Some(&trees.base.revision)
            && merged.config_digest == fetched.config_digest
        {
            return None;
        }
        // The fetched digest can differ for other reasons, so the target branch is loaded in the same way.
        let base = self.load(proposal, &trees.base).await;
        let is_same = match (&base, &merged) {
            (Ok(base), Ok(merged)) => base.config_digest == merged.config_digest,
            (Err(base), Err(merged)) => base.is_missing_root() && merged.is_missing_root(),
            _ => false,
        };
        let uses = |files: &Result<LoadedFiles, FetchError>, path: &str| {
            files.iter().any(|files| files.bundle.files.contains_key(path))
        };
        let is_other_file = |path: &String| !uses(&base, path) && trees.base.folder.join(path).exists();
        let is_used = |path: &&String| uses(&base, path) || uses(&merged, path);
        let mut paths = merged.iter().flat_map(|merged| merged.bundle.files.keys());
        let comparison = Comparison {
            uses_other_files: paths.any(is_other_file),
            conflict: trees.conflicts.iter().find(is_used).cloned(),
        };
        (!is_same).then_some((merged, comparison))
    }

    async fn load(&self, proposal: &Proposal<'_>, content: &Content) -> Result<LoadedFiles, FetchError> {
        let request = FetchRequest {
            allows_only_pins: !self.is_allowed,
            ..proposal.fetch.clone()
        };
        let fetcher = self.services.previews.fetcher();
        let workspace = (&proposal.reference, &proposal.keys);
        proposed::load(fetcher, content, &request, workspace, proposal.timeout()).await
    }

    fn notes(&self, conflict: Option<String>) -> Vec<String> {
        let Target { workspace, flux, .. } = &self.target;
        let providers = workspace.spec.providers.as_ref();
        let sidecars = providers.and_then(|providers| providers.sidecars.as_ref());
        let run = workspace.status.as_ref().and_then(|status| status.run.as_ref());
        let mut notes = Vec::new();
        let mut note = |text: &str| notes.push(text.to_owned());
        if let Some(path) = conflict {
            note(&format!(
                "The target branch also changed {path:.200}, and the pull request's version was planned. Update the pull request."
            ));
        }
        if self.merge_base.is_none() {
            note("The branches have no common commit, so the head was planned without a merge.");
        }
        if flux.as_ref().is_some_and(|flux| flux.has_includes) {
            note("The files in the GitRepository's spec.include are not part of the preview.");
        }
        if sidecars.is_some_and(|sidecars| !sidecars.is_empty()) {
            note("Previews do not use sidecars, so the plan after the merge needs its own approval.");
        }
        if run.is_some_and(|run| !run.uncertain.is_empty()) {
            note("The Workspace has uncertain changes. Resolve them before you approve.");
        }
        notes
    }

    /// Creates the Run object of a plan that has changes or failed, and returns its name.
    async fn record(&self, run: &Run) -> Option<String> {
        let object = finished_plan(run, None)?;
        let client = self.services.context.client.clone();
        let api = Api::<RunObject>::namespaced(client, &run.info.workspace.namespace);
        let created = api.create(&post_params(), &object).await;
        let created = created
            .inspect_err(|error| tracing::warn!(error = api_error(error), "failed to write a Run object"));
        Some(created.ok()?.name_any())
    }
}
