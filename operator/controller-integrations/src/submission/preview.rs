//! Executes the preview of one PlanRequest.

use std::sync::Arc;

use ashlar_api::{PlanRequest, PreviewIdentity, Reason, Repository, Workspace};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef, reporting::message::api_error, sources::source::FetchRequest,
    states::sharing::shares_with,
};
use ashlar_controller_reconciler::{
    cluster::{inputs::output_states::OutputStates, requests::custom},
    policy::Problem,
    workspace::proposal::{
        Author, Proposal,
        submitted::{Submitted, SubmittedFiles},
    },
};
use ashlar_controller_runs::{
    executor::preview::ProgressSender,
    run::fetch::{Loader, proposed},
};
use ashlar_sources::Content;
use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::Secret;
use kube::{Api, api::ListParams};

use super::{proposed::ProposedWorkspace, status::expiry};
use crate::{
    preview::{
        evaluation::{Evaluation, PlannedFiles, SubmissionDetails},
        planner::{AdmittedPreview, Planner, ProposedChange, source_failed},
        tasks::Cancellation,
        tracker::DuePreview,
    },
    task::Services,
};

/// The revision of uploaded files.
const LOCAL: &str = "local files";
const NO_IDENTITY: &str = "This plan needs an identity for previews, because its author cannot edit or create the Workspace. \
                           Set spec.pullRequests.manifestIdentity in a Repository of the namespace. A Workspace with \
                           spec.pullRequests can set serviceAccountName there instead.";
const SHARED_OUTPUT: &str = "The manifest adds a reference to an output that is shared with the namespace. Only a user who \
                             can edit the Workspace may plan with it.";

/// Identifies an accepted PlanRequest. A request can be large, so it is read only when its preview has a slot.
#[derive(Clone, Debug)]
pub(crate) struct RequestRef {
    pub(crate) namespace: String,
    pub(crate) name: String,
    pub(crate) uid: String,
}

/// Downloads the files after the merge of a pull request, given how the Workspace would fetch its source.
pub(crate) type MergeDownload = Box<
    dyn FnOnce(FetchRequest) -> BoxFuture<'static, Result<(Content, PlannedFiles), Evaluation>> + Send + Sync,
>;

pub(crate) struct SubmittedPreview {
    pub(crate) services: Arc<Services>,
    pub(crate) output_states: OutputStates,
    pub(crate) request: RequestRef,
    /// The request itself, or its pull request.
    pub(crate) change: ProposedChange,
    pub(crate) preview: DuePreview,
    /// Set if the Workspace follows the target branch of the pull request.
    pub(crate) merge: Option<MergeDownload>,
    pub(crate) progress: ProgressSender,
}

impl SubmittedPreview {
    pub(crate) async fn run(self, mut cancellation: Cancellation) -> Evaluation {
        let progress = self.progress.clone();
        let mut details = SubmissionDetails::default();
        let prepared = tokio::select! {
            prepared = Box::pin(self.prepare(&mut details)) => prepared,
            () = cancellation.requested() => return Evaluation::Interrupted,
        };

        let evaluation = match prepared {
            Ok((planner, admitted)) => {
                let (evaluation, diagnostics) = planner.execute(admitted, &progress, cancellation).await;
                details.diagnostics = diagnostics;
                evaluation
            }
            Err(evaluation) => evaluation,
        };
        Evaluation::Submitted(Box::new(evaluation), details)
    }

    async fn prepare(
        self,
        details: &mut SubmissionDetails,
    ) -> Result<(Planner, AdmittedPreview), Evaluation> {
        let services = self.services.clone();
        let context = &services.context;
        let permit = services.previews.plans.admit(&self.request.namespace).await;

        let request = self.read::<PlanRequest>(&self.request.name).await?;
        let request = request.filter(|found| found.metadata.uid.as_ref() == Some(&self.request.uid));
        let request = request.ok_or(Evaluation::Interrupted)?;
        let live = self.read::<Workspace>(&self.preview.workspace).await?;
        let mut proposed = ProposedWorkspace::of(&request, live.as_ref())?;
        details.is_new = proposed.is_new;
        if proposed.is_new && self.selects_existing_state(&request).await? {
            proposed.not_previewed.push("spec.state".to_owned());
            proposed
                .notes
                .push("The manifest selects a state that already exists.".to_owned());
        }

        let author = match self.change.author {
            Author::Fork => Author::Fork,
            _ => proposed.author(&request),
        };
        let needs_identity =
            author != Author::Trusted || context.options.capabilities.previews.requires_identity;
        if needs_identity && !proposed.has_preview_identity(author) {
            match self.repository_identity(&request, &proposed).await? {
                Some(identity) => proposed.use_identity(identity),
                None if author != Author::Trusted => {
                    return Err(Problem::new(Reason::InvalidConfiguration, NO_IDENTITY).into());
                }
                None => {}
            }
        }
        details.not_previewed = proposed.not_previewed;
        details.notes = proposed.notes;
        if author != Author::Trusted
            && let Some(variable) = self.new_shared_output(&proposed.workspace, live.as_ref()).await?
        {
            details.not_previewed.push(format!("spec.variables[{variable}]"));
            return Err(Problem::new(Reason::InputMissing, SHARED_OUTPUT).into());
        }

        let mut planner = Planner {
            services: self.services,
            output_states: self.output_states.clone(),
            workspace: Arc::new(proposed.workspace),
            change: ProposedChange {
                author,
                expires_at: Some(expiry(&request)),
                ..self.change
            },
            preview: self.preview,
        };
        let workspace = planner.workspace.clone();
        details.workspace = Some(workspace.clone());
        let submitted = Submitted {
            workspace: &workspace,
            live: live.as_ref().map(|live| &live.spec),
            author,
            config_maps: &proposed.config_maps,
            files: match (&self.merge, &request.spec.upload) {
                (Some(_), _) => SubmittedFiles::Merge,
                (None, Some(upload)) => SubmittedFiles::Upload(upload),
                (None, None) => SubmittedFiles::Source,
            },
        };
        let planned_outputs = &planner.preview.upstream_outputs;
        let proposal = Proposal::read_submitted(context, submitted, self.output_states, planned_outputs);
        let proposal = Box::pin(proposal).await?;

        let (files, origin) = match self.merge {
            Some(download) => {
                let (tree, origin) = download(proposal.fetch.clone()).await?;
                (
                    planner.load(&proposal, &tree).await.map_err(source_failed)?,
                    origin,
                )
            }
            None => {
                let loader = Loader {
                    fetcher: services.previews.fetcher(),
                    workspace: &proposal.reference,
                    keys: &proposal.keys,
                    timeout: proposal.timeout(),
                };
                let loaded = proposed::load_latest(&loader, &proposal.fetch).await;
                let (files, revision) = loaded.map_err(source_failed)?;
                if request.spec.report.is_none() {
                    planner.change.revision = request
                        .spec
                        .upload
                        .as_ref()
                        .map_or(revision, |_| LOCAL.to_owned());
                }
                (files, PlannedFiles::default())
            }
        };
        let admitted = planner.request(&proposal, files, origin, permit).await?;
        Ok((planner, admitted))
    }

    /// The identity of the Repository that the request or the Workspace names. If neither names one, the Repositories of the
    /// namespace must agree.
    async fn repository_identity(
        &self,
        request: &PlanRequest,
        proposed: &ProposedWorkspace,
    ) -> Result<Option<PreviewIdentity>, Problem> {
        let of_report = request.spec.report.as_ref().map(|report| &report.repository);
        let settings = proposed.workspace.spec.pull_requests.as_ref();
        let name = of_report.or(settings.map(|settings| &settings.repository_ref.name));
        let select = |text: &str| {
            let repository: Repository = serde_json::from_str(text).ok()?;
            let is_named = name.is_none() || repository.metadata.name.as_ref() == name;
            repository
                .spec
                .pull_requests
                .manifest_identity
                .filter(|_| is_named)
        };

        let (client, namespace) = (&self.services.context.client, &self.request.namespace);
        let found =
            custom::scan_text::<Repository, _>(client, namespace, ListParams::default(), select).await;
        let mut identities = found.map_err(|error| unreadable("Repositories", &error))?;
        identities.dedup();
        if identities.len() > 1 {
            let message = "The Repositories name different identities. Select one with spec.pullRequests.repositoryRef.";
            return Err(Problem::new(Reason::InvalidConfiguration, message));
        }
        Ok(identities.pop())
    }

    /// The first variable that gets a shared output which the live Workspace does not read. The operator reads such an output
    /// with its own permissions, so the account that plans would not limit the request.
    async fn new_shared_output(
        &self,
        proposed: &Workspace,
        live: Option<&Workspace>,
    ) -> Result<Option<String>, Problem> {
        let namespace = &self.request.namespace;
        for variable in &proposed.spec.variables {
            let Some(output) = variable
                .value_from
                .as_ref()
                .and_then(|from| from.output_ref.as_ref())
            else {
                continue;
            };
            if live.is_some_and(|live| live.spec.output_refs().any(|known| known == output)) {
                continue;
            }

            if output.namespace.as_ref().is_some_and(|other| other != namespace)
                || self
                    .read::<Workspace>(&output.name)
                    .await?
                    .is_some_and(|producer| shares_with(&producer, namespace))
            {
                return Ok(Some(variable.name.clone()));
            }
        }
        Ok(None)
    }

    /// Whether the manifest of a new Workspace would take over a state.
    async fn selects_existing_state(&self, request: &PlanRequest) -> Result<bool, Problem> {
        let Some(manifest) = &request.spec.manifest else {
            return Ok(false);
        };
        let mut workspace = Workspace::new(&manifest.name, manifest.spec.clone());
        workspace.metadata.namespace = Some(self.request.namespace.clone());
        let Ok(slot) = WorkspaceRef::of(&workspace).slot() else {
            return Ok(false);
        };

        let api = Api::<Secret>::namespaced(self.services.context.client.clone(), slot.namespace());
        let found = api.get_metadata_opt(&slot.secret()).await;
        Ok(found.map_err(|error| unreadable("Secret", &error))?.is_some())
    }

    async fn read<K>(&self, name: &str) -> Result<Option<K>, Problem>
    where
        K: kube::Resource<DynamicType = ()> + serde::de::DeserializeOwned,
    {
        let found = custom::get(&self.services.context.client, &self.request.namespace, name).await;
        found.map_err(|error| unreadable(&K::kind(&()), &error))
    }
}

fn unreadable(kind: &str, error: &kube::Error) -> Problem {
    Problem::unreadable(format!("Failed to read the {kind}: {}.", api_error(error)))
}
