//! Plans the files of a proposed change for one Workspace. The caller finds those files, and decides whether they need a plan.
//!
//! For a pull request, the caller is `repository::compare`. It calls [`Planner::read_proposal`], [`Planner::load`],
//! [`Planner::admit`] and [`Planner::run`] in that order. A `Proposal` holds the Workspace's resolved inputs, and
//! builds the request of the run.

use std::{pin::pin, sync::Arc};

use ashlar_api::{Reason, Run as RunObject, RunDiagnostic, Workspace};
use ashlar_controller_model::{
    kubernetes::field_manager::post_params,
    previews::preview::{ChangeKind, PreviewInfo},
    reporting::message::{api_error, join_truncated},
    run::{request::RunRequest, run_state::Run},
    sources::source::{FetchRequest, LoadedFiles},
};
use ashlar_controller_reconciler::{
    cluster::inputs::output_states::OutputStates,
    policy::Problem,
    workspace::{
        finished_plan,
        proposal::{Author, Proposal, ProposedSource},
    },
};
use ashlar_controller_runs::{
    executor::preview::ProgressSender,
    run::{
        fetch::{error::FetchError, proposed},
        queue::Permit,
    },
};
use ashlar_sources::Content;
use ashlar_store::kube::WorkspaceKeys;
use futures::FutureExt;
use jiff::Timestamp;
use kube::{Api, ResourceExt};

use super::{
    evaluation::{Evaluation, PlannedFiles},
    tasks::Cancellation,
    tracker::DuePreview,
};
use crate::task::Services;

/// The subject of a preview.
#[derive(Clone)]
pub(crate) struct ProposedChange {
    pub(crate) kind: ChangeKind,
    /// The name and UID of the object that represents the change. It owns the preview's Runs, Plans and Jobs.
    pub(crate) name: String,
    pub(crate) uid: String,
    /// Identifies the content, as a commit does.
    pub(crate) revision: String,
    pub(crate) author: Author,
    /// Set if a PlanRequest supplies the files or the manifest.
    pub(crate) expires_at: Option<Timestamp>,
}

pub(crate) struct Planner {
    pub(crate) services: Arc<Services>,
    /// Shared by the previews that start together.
    pub(crate) output_states: OutputStates,
    pub(crate) workspace: Arc<Workspace>,
    pub(crate) change: ProposedChange,
    /// The parameters of the preview to start.
    pub(crate) preview: DuePreview,
}

/// A preview that has a slot in the executor, and only needs to run.
pub(crate) struct AdmittedPreview {
    request: RunRequest,
    keys: WorkspaceKeys,
    origin: PlannedFiles,
    _permit: Permit,
}

pub(crate) fn source_failed(error: impl ToString) -> Evaluation {
    Problem::new(Reason::SourceFailed, error).into()
}

impl Planner {
    /// Whether the change's code may run. A fork needs a user's permission for each Workspace.
    pub(crate) fn is_allowed(&self) -> bool {
        self.change.author != Author::Fork || self.preview.has_permission
    }

    /// Reads the objects that the Workspace references. If the same change also alters the outputs of an *upstream*
    /// Workspace, which is a dependency of this one, the planned values of those outputs are used.
    pub(crate) async fn read_proposal(&self) -> Result<Proposal<'_>, Problem> {
        let states = self.output_states.clone();
        Proposal::read(
            &self.services.context,
            &self.workspace,
            states,
            &self.preview.upstream_outputs,
        )
        .await
    }

    /// Selects the Workspace's files in `tree`. If the change's code may not run, only modules that are already pinned
    /// are loaded, so that an untrusted author cannot make the operator download another one.
    pub(crate) async fn load(
        &self,
        proposal: &Proposal<'_>,
        tree: &Content,
    ) -> Result<LoadedFiles, FetchError> {
        let request = FetchRequest {
            allows_only_pins: !self.is_allowed(),
            ..proposal.fetch.clone()
        };
        let fetcher = self.services.previews.fetcher();
        let workspace = (&proposal.reference, &proposal.keys);
        proposed::load(fetcher, tree, &request, workspace, proposal.timeout()).await
    }

    /// Waits for a slot in the executor, and builds the request that plans `files`, which were loaded from `tree`.
    /// `origin` describes where the files come from, and is completed here for the preview's result.
    pub(crate) async fn admit(
        &self,
        proposal: &Proposal<'_>,
        tree: &Content,
        mut files: LoadedFiles,
        origin: PlannedFiles,
    ) -> Result<AdmittedPreview, Evaluation> {
        let mut admission = pin!(self.services.previews.plans.admit(&proposal.reference.namespace));
        let permit = match (&mut admission).now_or_never() {
            Some(permit) => permit,
            None => {
                // Thousands of previews can be queued, so they hold no files while they wait.
                drop(files);
                let permit = admission.await;
                files = self.load(proposal, tree).await.map_err(source_failed)?;
                permit
            }
        };
        self.request(proposal, files, origin, permit).await
    }

    /// Like [`Self::admit`], for a caller that has a slot.
    pub(crate) async fn request(
        &self,
        proposal: &Proposal<'_>,
        files: LoadedFiles,
        mut origin: PlannedFiles,
        permit: Permit,
    ) -> Result<AdmittedPreview, Evaluation> {
        origin.head_commit.clone_from(&self.change.revision);
        origin.config_digest.clone_from(&files.config_digest);
        origin.read_outputs.clone_from(&self.preview.read_outputs);
        self.add_notes(&mut origin.notes);

        let source = ProposedSource {
            files,
            revision: self.change.revision.clone(),
            author: self.change.author,
            preview: self.info(),
            earlier_digest: self.preview.earlier_digest.clone(),
        };
        Ok(AdmittedPreview {
            request: proposal.request(source).await?,
            keys: proposal.keys.clone(),
            origin,
            _permit: permit,
        })
    }

    /// Runs the plan. After a cancellation, it returns once the run has cleaned up.
    pub(crate) async fn run(&self, admitted: AdmittedPreview, cancellation: Cancellation) -> Evaluation {
        self.execute(admitted, &ProgressSender::default(), cancellation)
            .await
            .0
    }

    /// Like [`Self::run`], but also reports the progress, and returns the diagnostics.
    pub(crate) async fn execute(
        &self,
        admitted: AdmittedPreview,
        progress: &ProgressSender,
        mut cancellation: Cancellation,
    ) -> (Evaluation, Vec<RunDiagnostic>) {
        let executor = &self.services.previews;
        let run = executor.run(
            admitted.request,
            admitted.keys,
            progress,
            cancellation.requested(),
        );
        let run = Box::pin(run).await;
        // Viewers can read a Run, whose diagnostics would quote the uploaded files.
        let run_name = match self.change.kind {
            ChangeKind::PullRequest { .. } => self.create_run_object(&run).await,
            ChangeKind::PlanRequest => None,
        };

        let settings = self.workspace.spec.pull_requests.as_ref();
        let has_own_identity = settings.is_some_and(|settings| settings.has_own_identity());
        let outcome = run.result().map(|result| result.outcome.clone());
        let evaluation = Evaluation::of_run(outcome, has_own_identity, admitted.origin, run_name);
        (evaluation, run.transcript.diagnostics)
    }

    fn info(&self) -> PreviewInfo {
        let requires_identity = self
            .services
            .context
            .options
            .capabilities
            .previews
            .requires_identity;
        PreviewInfo {
            name: self.change.name.clone(),
            uid: self.change.uid.clone(),
            kind: self.change.kind,
            workspace_account: self.workspace.spec.service_account_name.clone(),
            is_untrusted: self.change.author != Author::Trusted || requires_identity,
            submission_expires_at: self.change.expires_at,
        }
    }

    /// Says why the Workspace's own plan may differ from the preview.
    fn add_notes(&self, notes: &mut Vec<String>) {
        let upstreams: Vec<&String> = self.preview.upstream_outputs.keys().collect();
        if !upstreams.is_empty() {
            let names = join_truncated(&upstreams, ", ", 400);
            notes.insert(0, format!("This preview uses the planned outputs of: {names}."));
        }

        let providers = self.workspace.spec.providers.as_ref();
        let sidecars = providers.and_then(|providers| providers.sidecars.as_ref());
        if sidecars.is_some_and(|sidecars| !sidecars.is_empty()) && self.change.expires_at.is_none() {
            notes.push(
                "Previews do not use sidecars, so the plan after the merge needs its own approval."
                    .to_owned(),
            );
        }

        let run = self
            .workspace
            .status
            .as_ref()
            .and_then(|status| status.run.as_ref());
        if run.is_some_and(|run| !run.uncertain.is_empty()) {
            notes.push("The Workspace has uncertain changes. Resolve them before you approve.".to_owned());
        }
    }

    /// Records a plan that has changes or failed, and returns the name of its Run.
    async fn create_run_object(&self, run: &Run) -> Option<String> {
        let object = finished_plan(run, None)?;
        let client = self.services.context.client.clone();
        let api = Api::<RunObject>::namespaced(client, &run.info.workspace.namespace);

        match api.create(&post_params(), &object).await {
            Ok(created) => Some(created.name_any()),
            Err(error) => {
                tracing::warn!(error = api_error(&error), "failed to write a Run object");
                None
            }
        }
    }
}
