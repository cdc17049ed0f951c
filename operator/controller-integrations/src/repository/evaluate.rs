//! Previews one pull request for one Workspace: compares the files before and after the merge, and plans them if they
//! or their inputs differ.

use std::{collections::BTreeMap, pin::pin, sync::Arc};

use ashlar_api::{Reason, Run as RunObject};
use ashlar_controller_model::{
    field_manager::post_params,
    inputs::ObjectData,
    message::{api_error, join_truncated},
    planned_outputs::PlannedOutputs,
    preview::PreviewInfo,
    request::RunRequest,
    run_state::Run,
    source::{FetchRequest, LoadedFiles, SourceLocation},
};
use ashlar_controller_reconciler::{
    cluster::output_states::OutputStates,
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
use ashlar_githost::same_repository;
use ashlar_sources::{Content, Credentials};
use futures::FutureExt;
use kube::{Api, ResourceExt};
use serde_json::json;
use tokio::sync::watch;

use super::{
    evaluation::{Evaluation, Origin},
    origin::Branch,
    places::AT_LIMIT,
    reach::Reach,
    removal,
    target::Target,
    trees::{Downloads, TargetBranch, TreeRequest, Trees, relevant_conflict},
};
use crate::task::Services;

pub(super) struct Subject {
    pub(super) services: Arc<Services>,
    pub(super) downloads: Downloads,
    pub(super) states: OutputStates,
    pub(super) target: Target,
    pub(super) preview: PreviewInfo,
    /// The digest of the previous preview.
    pub(super) earlier_digest: Option<String>,
    pub(super) target_branch: String,
    pub(super) head: String,
    pub(super) merge_base: Option<String>,
    pub(super) is_fork: bool,
    /// False for a fork's commit that no user has allowed.
    pub(super) is_allowed: bool,
    /// False if the pull request exceeds `maxOpen`, so that its files are only compared.
    pub(super) has_place: bool,
    /// The Repository's URL and credentials, for Flux sources and for sources that cannot be read. They never reach a run.
    pub(super) repository: (String, ObjectData),
    /// By the name of each upstream Workspace that changes an output that this one reads. With any, the Workspace is affected.
    pub(super) upstream_outputs: BTreeMap<String, PlannedOutputs>,
    /// The outputs whose planned values dependents read.
    pub(super) read_outputs: Vec<String>,
}

/// How a Workspace's files after the merge relate to the target branch.
struct Comparison {
    /// Whether they include files of the target branch that the Workspace does not use yet.
    uses_other_files: bool,
    /// A file that both branches changed, and whose merge may change them.
    conflict: Option<String>,
}

/// The effect of the merge on a Workspace's files.
enum Change {
    /// Holds a conflict that makes this uncertain.
    Same(Option<String>),
    /// They can be loaded neither before nor after the merge.
    Unloadable(FetchError),
    RootRemoved,
    Files(Box<Result<LoadedFiles, FetchError>>, Comparison),
}

impl Comparison {
    fn new(
        trees: &Trees,
        base: &Result<LoadedFiles, FetchError>,
        merged: &Result<LoadedFiles, FetchError>,
    ) -> Self {
        let uses = |files: &Result<LoadedFiles, FetchError>, path: &str| {
            files.iter().any(|files| files.bundle.files.contains_key(path))
        };
        let has = |content: &Content, path: &str| content.folder.join(path).exists();
        // The files of remote modules are in none of the trees.
        let is_new = |path: &String| {
            trees
                .ancestor
                .as_ref()
                .is_some_and(|ancestor| !has(ancestor, path))
                && (has(&trees.base, path) || has(&trees.merged, path))
        };
        let mut used = base
            .iter()
            .chain(merged)
            .flat_map(|files| files.bundle.files.keys());
        let uses_new_file = !trees.conflicts.is_empty() && used.any(is_new);
        let is_used = |path: &str| uses(base, path) || uses(merged, path);
        let mut paths = merged.iter().flat_map(|merged| merged.bundle.files.keys());
        Self {
            uses_other_files: paths.any(|path| !uses(base, path) && has(&trees.base, path)),
            conflict: relevant_conflict(&trees.conflicts, is_used, uses_new_file),
        }
    }
}

pub(super) async fn run(subject: Subject, mut cancel: watch::Receiver<()>) -> Evaluation {
    let context = &subject.services.context;
    let prepare = async {
        if let Some(cause) = subject.target.unavailable {
            let waiting = Evaluation::Waiting(cause.to_owned());
            return Err(Box::pin(subject.unless_out_of_reach(waiting, None)).await);
        }
        let (workspace, states) = (&subject.target.workspace, subject.states.clone());
        let proposal = match Proposal::read(context, workspace, states, &subject.upstream_outputs).await {
            Ok(proposal) => proposal,
            Err(problem) => return Err(Box::pin(subject.unless_out_of_reach(problem.into(), None)).await),
        };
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
    let settings = subject.target.workspace.spec.pull_requests.as_ref();
    let has_own_identity = settings.is_some_and(|settings| settings.has_own_identity());
    let outcome = run.result().map(|result| result.outcome.clone());
    Evaluation::of_run(outcome, has_own_identity, origin, name)
}

fn source_failed(error: impl ToString) -> Evaluation {
    Problem::new(Reason::SourceFailed, error).into()
}

impl Subject {
    /// The error is the result of a preview that needs no run.
    async fn prepare(&self, proposal: &Proposal<'_>) -> Result<(RunRequest, Origin, Permit), Evaluation> {
        let workspace = &self.target.workspace;
        let previews = &self.services.previews;
        let trees = match self.download(&proposal.fetch).await {
            Ok(downloaded) => downloaded,
            Err(failure) => return Err(self.unless_out_of_reach(failure, Some(&proposal.fetch)).await),
        };
        let hides_submodules = self.wants_submodules(&proposal.fetch) && !self.is_allowed;
        let (files, comparison) = match self.compare(proposal, &trees).await {
            Change::Same(conflict) => {
                return Err(Evaluation::of_same_files(
                    conflict,
                    hides_submodules,
                    &trees.missing_submodules,
                ));
            }
            Change::Unloadable(error) => {
                let failure = match self.is_allowed {
                    true => source_failed(error),
                    false => Evaluation::NotAllowed,
                };
                let is_unchanged = self.is_out_of_reach(trees, Some(&proposal.fetch)).await;
                return Err(if is_unchanged {
                    Evaluation::Unaffected
                } else {
                    failure
                });
            }
            Change::RootRemoved if self.is_allowed => return Err(removal::evaluate(workspace)),
            Change::Files(files, comparison) if self.is_allowed => (*files, comparison),
            Change::RootRemoved | Change::Files(..) => {
                return Err(Evaluation::NotAllowed);
            }
        };
        if !self.has_place {
            return Err(Evaluation::Waiting(AT_LIMIT.to_owned()));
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
            conflict: comparison.conflict,
            notes: self.notes(),
            read_outputs: self.read_outputs.clone(),
        };
        let change = ProposedSource {
            files,
            revision: self.head.clone(),
            is_fork: self.is_fork,
            preview: self.preview.clone(),
            earlier_digest: self.earlier_digest.clone(),
        };
        let settings = workspace.spec.pull_requests.as_ref();
        let settings = settings.ok_or(Evaluation::Interrupted)?;
        Ok((proposal.request(settings, change).await?, origin, permit))
    }

    async fn download(&self, fetch: &FetchRequest) -> Result<Arc<Trees>, Evaluation> {
        let (url, credentials) = match (&self.target.branch, &fetch.location) {
            (Branch::Unknown(message), _) => return Err(source_failed(message)),
            (_, SourceLocation::Git { url, .. }) => (url, fetch.source_credentials().map_err(source_failed)?),
            _ => (&self.repository.0, self.repository_credentials()?),
        };
        // The author of a fork chooses the URLs of its submodules.
        let submodules = self.wants_submodules(fetch) && self.is_allowed;
        self.trees(url, credentials, submodules).await
    }

    fn wants_submodules(&self, fetch: &FetchRequest) -> bool {
        match &fetch.location {
            SourceLocation::Git { submodules, .. } => *submodules,
            _ => self.target.flux.as_ref().is_some_and(|flux| flux.submodules),
        }
    }

    fn repository_credentials(&self) -> Result<Credentials, Evaluation> {
        Credentials::from_secret(&self.repository.1).map_err(source_failed)
    }

    async fn trees(
        &self,
        url: &str,
        credentials: Credentials,
        submodules: bool,
    ) -> Result<Arc<Trees>, Evaluation> {
        let request = TreeRequest {
            target: TargetBranch {
                url: url.to_owned(),
                credentials,
                submodules,
                name: self.target_branch.clone(),
            },
            flux: self.target.flux.clone(),
            head: self.head.clone(),
            merge_base: self.merge_base.clone(),
        };
        let fetcher = self.services.previews.fetcher();
        self.downloads
            .trees(fetcher, &request)
            .await
            .map_err(source_failed)
    }

    /// Replaces the result for a Workspace that cannot read its source, if the pull request changes nothing that it could use.
    async fn unless_out_of_reach(&self, result: Evaluation, fetch: Option<&FetchRequest>) -> Evaluation {
        let (url, git) = (&self.repository.0, self.target.workspace.spec.source.git.as_ref());
        let is_same_repository = git.is_none_or(|git| same_repository(&git.url, url));
        let (true, Ok(credentials)) = (is_same_repository, self.repository_credentials()) else {
            return result;
        };
        let trees = match self.trees(url, credentials, false).await {
            Ok(downloaded) => downloaded,
            // Only a failure is retried.
            Err(failure) if matches!(result, Evaluation::Waiting(_)) => return failure,
            Err(_) => return result,
        };
        match self.is_out_of_reach(trees, fetch).await {
            true => Evaluation::Unaffected,
            false => result,
        }
    }

    async fn is_out_of_reach(&self, trees: Arc<Trees>, fetch: Option<&FetchRequest>) -> bool {
        if !self.upstream_outputs.is_empty() {
            return false;
        }
        let workspace = &self.target.workspace;
        let (spec, values) = (
            &workspace.spec,
            fetch.and_then(|fetch| fetch.variables.as_ref().ok()),
        );
        let has_references = !spec.variables_from.is_empty()
            || spec
                .variables
                .iter()
                .any(|variable| variable.value_from.is_some());
        let reach = Reach {
            root: spec.source.path.clone().unwrap_or_default(),
            settings: json!([spec, values]).to_string(),
            has_unknown_values: has_references && values.is_none(),
            lists_variable_files: !spec.variable_files.is_empty(),
            missing: trees.missing_submodules.clone(),
        };
        let namespace = workspace.namespace().unwrap_or_default();
        let _permit = self.services.previews.comparisons.admit(&namespace).await;
        let compare = move || {
            trees.conflicts.is_empty()
                && matches!(
                    reach.is_unchanged(&trees.base.folder, &trees.merged.folder),
                    Ok(true)
                )
        };
        matches!(tokio::task::spawn_blocking(compare).await, Ok(true))
    }

    async fn compare(&self, proposal: &Proposal<'_>, trees: &Trees) -> Change {
        let comparisons = &self.services.previews.comparisons;
        let _permit = comparisons.admit(&proposal.reference.namespace).await;
        let has_same_inputs = self.upstream_outputs.is_empty();
        if has_same_inputs && self.is_untouched(proposal, trees).await {
            return Change::Same(None);
        }
        let merged = self.load(proposal, &trees.merged).await;
        if let (Ok(merged), Some(fetched)) = (&merged, &proposal.fetch.fetched)
            && has_same_inputs
            && trees.conflicts.is_empty()
            && self.target.commit() == Some(&trees.base.revision)
            && merged.config_digest == fetched.config_digest
        {
            return Change::Same(None);
        }
        // The fetched digest can differ for other reasons, so the target branch is loaded in the same way.
        let base = self.load(proposal, &trees.base).await;
        let comparison = Comparison::new(trees, &base, &merged);
        match (base, merged) {
            (Ok(base), Ok(merged)) if has_same_inputs && base.config_digest == merged.config_digest => {
                Change::Same(comparison.conflict)
            }
            (Err(base), Err(merged)) if base.is_missing_root() && merged.is_missing_root() => {
                Change::Same(None)
            }
            (_, Err(merged)) if merged.is_missing_root() => Change::RootRemoved,
            (Err(_), Err(merged)) => Change::Unloadable(merged),
            (_, merged) => Change::Files(Box::new(merged), comparison),
        }
    }

    /// Whether earlier loads with the current variables show that both trees give the Workspace the same files.
    async fn is_untouched(&self, proposal: &Proposal<'_>, trees: &Trees) -> bool {
        // Only the loaded files show whether a conflict matters.
        if !trees.conflicts.is_empty() {
            return false;
        }
        let (fetcher, Proposal { fetch, reference, .. }) = (self.services.previews.fetcher(), proposal);
        let merged = proposed::known_digest(fetcher, &trees.merged, fetch, reference).await;
        merged.is_some() && merged == proposed::known_digest(fetcher, &trees.base, fetch, reference).await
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

    fn notes(&self) -> Vec<String> {
        let Target { workspace, flux, .. } = &self.target;
        let providers = workspace.spec.providers.as_ref();
        let sidecars = providers.and_then(|providers| providers.sidecars.as_ref());
        let run = workspace.status.as_ref().and_then(|status| status.run.as_ref());
        let mut notes = Vec::new();
        let mut note = |text: &str| notes.push(text.to_owned());
        if !self.upstream_outputs.is_empty() {
            let names = Vec::from_iter(self.upstream_outputs.keys().cloned());
            note(&format!(
                "This preview uses the planned outputs of: {}.",
                join_truncated(&names, ", ", 400)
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
