//! Builds the request that plans other files with a Workspace's settings and state. It writes nothing.

mod forecast;
mod upstream;

use ashlar_api::{PreviewSettings, Workspace, WorkspaceSpec, WorkspaceStatus};
use ashlar_controller_model::{
    binding,
    inputs::{InputError, RunInputs},
    message::format_errors,
    preview::PreviewInfo,
    request::{
        Cause, Configuration, FormatVersion, History, Inputs, PlanParams, PlanScope, PreviewParams,
        ReviewContext, RunAction, RunId, RunInfo, RunKind, RunRequest, RunSettings, SourceFiles, plan_kind,
    },
    source::{FetchRequest, LoadedFiles},
    state_record::StateRecord,
    workspace_ref::WorkspaceRef,
};
use ashlar_state::State;
use ashlar_store::kube::WorkspaceKeys;
use jiff::Timestamp;

pub use self::{
    forecast::{Forecast, ForecastFacts, ForecastSubject},
    upstream::Upstream,
};
use super::{
    context::Context,
    observe::minimal_refresh,
    read::{StoredState, inputs::read_objects, read_state, state_keys},
    schedule::Schedule,
};
use crate::{
    cluster::{
        dependencies::{self, Dependencies},
        output_states::OutputStates,
    },
    policy::{self, Problem},
    resolve::{self, objects::ReferencedObjects, preview, provider_configs::SharedConfigs, source},
};

/// A Workspace, and the objects that it references.
pub struct Proposal<'a> {
    context: &'a Context,
    workspace: &'a Workspace,
    status: WorkspaceStatus,
    dependencies: Option<Dependencies>,
    objects: ReferencedObjects,
    configs: SharedConfigs,
    pub reference: WorkspaceRef,
    pub keys: WorkspaceKeys,
    /// How the Workspace would fetch its source now.
    pub fetch: FetchRequest,
}

/// The files to plan, and where they come from.
pub struct ProposedSource {
    pub files: LoadedFiles,
    pub revision: String,
    pub is_fork: bool,
    pub preview: PreviewInfo,
}

impl From<InputError> for Problem {
    fn from(error: InputError) -> Self {
        Self::new(error.reason(), error)
    }
}

impl<'a> Proposal<'a> {
    pub async fn read(
        context: &'a Context,
        workspace: &'a Workspace,
        states: OutputStates,
    ) -> Result<Self, Problem> {
        let (client, reference) = (&context.cached_client, WorkspaceRef::of(workspace));
        let dependencies = dependencies::read_direct(client, workspace).await.ok();
        let dependencies = dependencies.map(|direct| Dependencies { states, ..direct });
        let objects = read_objects(context, client, &reference, workspace, dependencies.as_ref()).await;
        let (objects, configs) = objects.map_err(Problem::unreadable)?;
        let keys = context.key.workspace(&reference.uid);
        let status = workspace.status.clone().unwrap_or_default();
        let history = source::History {
            status: status.source.as_ref(),
            record: &StateRecord::of(&status),
        };
        let fetch = resolve::fetch_request(workspace, history, &objects, &keys)?;
        Ok(Self {
            context,
            workspace,
            status,
            dependencies,
            objects,
            configs,
            reference,
            keys,
            fetch,
        })
    }

    pub fn timeout(&self) -> std::time::Duration {
        Schedule::of(self.workspace).timeout
    }

    /// Whether the last apply used a source other than Flux. An earlier release did not record it.
    pub async fn was_applied_without_flux(&self) -> Result<bool, Problem> {
        let record = StateRecord::read(&self.state().await?.stored);
        Ok(record.baseline.is_new_to_flux(&self.workspace.spec.plan))
    }

    /// The request has the preview's credentials, and a description of the Workspace's own for the digest.
    pub async fn request(
        &self,
        settings: &PreviewSettings,
        change: ProposedSource,
    ) -> Result<RunRequest, Problem> {
        let (context, spec) = (self.context, &self.workspace.spec);
        let capabilities = &context.options.capabilities;
        let own = resolve::run_inputs(spec, &self.objects, &self.configs, capabilities, &self.keys)?;
        let inputs_digest = resolve::digest_with(spec, &self.fetch, &change.files, &own, &self.keys);
        let limits = (capabilities.previews, &capabilities.jobs);
        let preview_spec = preview::spec(spec, settings, limits, change.is_fork)?;
        let service_account = preview_spec.service_account_name.clone();
        let mut inputs = self.preview_inputs(preview_spec).await?;
        let state = self.state().await?;
        inputs
            .redactor
            .extend(&own.redactor, &visible_text(&state.stored.state, &own));
        let policies = context.read_policies(&self.reference.namespace).await;
        let kind = plan_kind(spec.mode);
        let plan = PlanParams {
            scope: PlanScope {
                kind,
                deleting: false,
                // A plan that invokes actions would show none of the changes.
                invoked: spec.plan.invoke.clone(),
                replaced: self.status.replaced.clone(),
            },
            configuration: Configuration::Current(SourceFiles::Inline(change.files.bundle)),
            inputs: Inputs::Complete(inputs),
            inputs_digest: inputs_digest.clone(),
            rules: policy::rules(&policies.map_err(Problem::unreadable)?, &spec.approval)?,
            defer_lock: false,
            recheck: None,
            check: None,
            replaced_check_interval: None,
            unbound_digest: None,
            latest: Default::default(),
            minimal_refresh: minimal_refresh::permit_preview(self.workspace, &self.status, Timestamp::now()),
        };
        let cause = Some(Cause::PullRequest.as_str().to_owned());
        Ok(RunRequest {
            version: FormatVersion::default(),
            info: RunInfo {
                id: RunId {
                    workspace_uid: self.reference.uid.clone(),
                    requested_at: Timestamp::now(),
                },
                workspace: self.reference.clone(),
                generation: self.workspace.metadata.generation.unwrap_or_default(),
                kind: RunKind::Plan(kind, Cause::PullRequest),
                cause: cause.clone(),
                revision: Some(change.revision.clone()),
                inputs_digest: Some(inputs_digest),
                precondition: None,
                annotations: Default::default(),
                preview: Some(change.preview),
                is_low_priority: false,
            },
            action: RunAction::Preview(Box::new(PreviewParams {
                plan,
                bound: binding::bound_inputs(&own),
            })),
            settings: RunSettings {
                keyring: state.keys.keyring,
                file_keys: context.file_keys(&self.reference),
                service_account,
                ..RunSettings::of(spec)
            },
            history: History {
                is_from_flux: spec.source.source_ref.is_some(),
                ..History::of(&self.status)
            },
            timeout: self.timeout(),
            review: ReviewContext {
                revision: Some(change.revision),
                cause,
                ..ReviewContext::default()
            },
        })
    }

    /// Resolves `spec` with its own ServiceAccount, so that RBAC decides which variables the preview receives.
    async fn preview_inputs(&self, spec: WorkspaceSpec) -> Result<RunInputs, Problem> {
        let (context, client) = (self.context, &self.context.cached_client);
        let workspace = Workspace {
            metadata: self.workspace.metadata.clone(),
            spec,
            status: None,
        };
        let dependencies = self.dependencies.as_ref();
        let objects = read_objects(context, client, &self.reference, &workspace, dependencies).await;
        let (objects, configs) = objects.map_err(Problem::unreadable)?;
        let capabilities = &context.options.capabilities;
        let inputs = resolve::run_inputs(&workspace.spec, &objects, &configs, capabilities, &self.keys)
            .map_err(|error| error.within("spec.pullRequests"))?;
        Ok(inputs)
    }

    /// Fails if the Workspace itself could not plan with its state.
    async fn state(&self) -> Result<Box<StoredState>, Problem> {
        let (context, client) = (self.context, &self.context.cached_client);
        let slot = self.reference.slot();
        let slot = slot.map_err(|diags| Problem::unreadable(format_errors(&diags)))?;
        let keys = state_keys::read(context, client, self.workspace, &slot, Ok(&self.objects)).await;
        let keys = keys.map_err(Problem::unreadable)?;
        let state = read_state(context, client, &self.reference, keys).await;
        let state = state.map_err(Problem::unreadable)?;
        match &state.other_owner {
            Some(owner) => Err(Problem::unreadable(&owner.message)),
            None => Ok(state),
        }
    }
}

/// What a preview receives whatever its identity, as JSON. It must mask the Workspace's secrets in this, and learn no others.
fn visible_text(state: &State, own: &RunInputs) -> String {
    let encoded = ashlar_state::write(state, ashlar_value::Dialect::default().version()).unwrap_or_default();
    let settings = serde_json::json!(own.settings);
    format!("{}{settings}", String::from_utf8_lossy(&encoded))
}
