//! Builds the request that plans proposed files, such as those of a pull request, with a Workspace's settings and
//! state. It writes nothing.
//!
//! Such a plan is a *preview*. It takes no lock, stores no plan that can be applied, and changes no state,
//! hold or Workspace status. Its digest is that of the Workspace's own plan for the same files.
//!
//! A preview can use the planned outputs of its dependencies (`planned`). An unknown output becomes an unknown
//! variable, and makes the preview *provisional*. A provisional preview has no digest.
//!
//! `submitted` reads the inputs of a PlanRequest. `forecast` predicts what the gate would do with a preview's plan, and `upstream` whether the Workspace would wait
//! for its dependencies.

mod forecast;
mod planned;
pub mod submitted;
mod upstream;

use std::collections::BTreeMap;

use ashlar_api::{Workspace, WorkspaceStatus};
use ashlar_controller_model::{
    kubernetes::workspace_ref::WorkspaceRef,
    previews::{
        planned_outputs::PlannedOutputs,
        preview::{ChangeKind, PreviewInfo},
    },
    reporting::message::format_errors,
    run::request::{
        Cause, Configuration, Inputs, PreviewParams, RunAction, RunKind, RunRequest, SourceFiles, plan_kind,
    },
    settings::{
        binding,
        destinations::Destinations,
        inputs::{InputError, RunInputs},
        variables::RawValues,
    },
    sources::source::{FetchRequest, LoadedFiles},
    states::state_record::StateRecord,
};
use ashlar_state::State;
use ashlar_store::kube::WorkspaceKeys;

use self::planned::OutputChanges;
use super::{
    context::Context,
    observe::minimal_refresh,
    read::{StoredState, inputs::read_objects, read_state, state_keys},
    run_request::{PlanSource, Requester, Work},
    schedule::Schedule,
};
use crate::{
    cluster::{
        dependencies::{self, Dependencies},
        inputs::output_states::OutputStates,
    },
    policy::{self, Problem},
    resolve::{
        self,
        objects::ReferencedObjects,
        preview,
        provider_configs::SharedConfigs,
        source,
        variables::{self, OnError},
    },
};

pub use self::{
    forecast::{ForecastFacts, ForecastSubject},
    upstream::Upstream,
};
pub use crate::resolve::preview::Author;

/// A Workspace, and the objects that it references.
pub struct Proposal<'a> {
    context: &'a Context,
    workspace: &'a Workspace,
    status: WorkspaceStatus,
    dependencies: Option<Dependencies>,
    planned: OutputChanges,
    objects: ReferencedObjects,
    configs: SharedConfigs,
    /// The inputs of a PlanRequest, which are resolved before its files are loaded.
    submitted: Option<PreviewInputs>,
    pub reference: WorkspaceRef,
    pub keys: WorkspaceKeys,
    /// How the Workspace would fetch its source now.
    pub fetch: FetchRequest,
}

/// The files to plan, and where they come from.
pub struct ProposedSource {
    pub files: LoadedFiles,
    pub revision: String,
    pub author: Author,
    pub preview: PreviewInfo,
    /// The digest of the change's previous preview for this Workspace.
    pub earlier_digest: Option<String>,
}

#[derive(Clone)]
struct PreviewInputs {
    /// The Workspace's own inputs, which determine the digest.
    own: RunInputs,
    /// What the run receives.
    inputs: RunInputs,
    /// See [`PreviewParams::current_values`].
    current_values: RawValues,
    service_account: Option<String>,
}

impl From<InputError> for Problem {
    fn from(error: InputError) -> Self {
        Self::new(error.reason(), error)
    }
}

impl<'a> Proposal<'a> {
    /// Reads the objects that the Workspace references. `planned` has the outputs to use instead of the current ones,
    /// by the name of a dependency in the same namespace.
    pub async fn read(
        context: &'a Context,
        workspace: &'a Workspace,
        states: OutputStates,
        planned: &BTreeMap<String, PlannedOutputs>,
    ) -> Result<Self, Problem> {
        let client = &context.cached_client;
        let reference = WorkspaceRef::of(workspace);

        let (dependencies, planned) = Self::read_dependencies(context, workspace, states, planned).await?;
        let objects = read_objects(context, client, &reference, workspace, dependencies.as_ref()).await;
        let (mut objects, configs) = objects.map_err(Problem::unreadable)?;
        planned.apply(&workspace.spec, &mut objects);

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
            planned,
            objects,
            configs,
            submitted: None,
            reference,
            keys,
            fetch,
        })
    }

    /// The direct dependencies, and the outputs that their previews change.
    async fn read_dependencies(
        context: &Context,
        workspace: &Workspace,
        states: OutputStates,
        planned: &BTreeMap<String, PlannedOutputs>,
    ) -> Result<(Option<Dependencies>, OutputChanges), Problem> {
        let Ok(direct) = dependencies::read_direct(&context.cached_client, workspace).await else {
            return Ok((None, OutputChanges::default()));
        };

        let namespace = workspace.metadata.namespace.as_deref().unwrap_or_default();
        let planned = OutputChanges::decrypt(planned, namespace, &direct.workspaces, &context.key)?;
        Ok((Some(Dependencies { states, ..direct }), planned))
    }

    pub fn timeout(&self) -> std::time::Duration {
        Schedule::of(self.workspace).timeout
    }

    /// Whether the Workspace's status has the digest of its current inputs, including the outputs of its
    /// dependencies.
    pub fn has_current_inputs(&self) -> bool {
        let history = source::History {
            status: self.status.source.as_ref(),
            record: &StateRecord::of(&self.status),
        };
        let capabilities = &self.context.options.capabilities;
        let resolution = resolve::resolve(
            self.workspace,
            history,
            &self.objects,
            &self.configs,
            capabilities,
            &self.keys,
        );
        let (Ok(current), Some(reported)) = (resolution.current, &self.status.inputs) else {
            return false;
        };

        // A *trial* is a `PlanOnly` Workspace that plans against the state in the module's own backend. Its status has
        // a different digest, so the comparison would fail. It applies nothing, so its inputs count as current.
        let is_trial = self.status.backend.is_some();
        is_trial || current.status.digest == reported.digest
    }

    /// Whether the last apply used a source other than Flux. False if an earlier release, which did not record the kind
    /// of source, made that apply.
    pub async fn was_applied_without_flux(&self) -> Result<bool, Problem> {
        let record = StateRecord::read(&self.state().await?.stored);
        Ok(record.baseline.is_new_to_flux(&self.workspace.spec.plan))
    }

    /// Builds the run request for the preview of `change`. It has the preview's credentials. It also has a description
    /// of the Workspace's own credentials, so that the plan gets the digest that the Workspace's own plan would have.
    pub async fn request(&self, change: ProposedSource) -> Result<RunRequest, Problem> {
        let context = self.context;
        let spec = &self.workspace.spec;
        let PreviewInputs {
            own,
            mut inputs,
            current_values,
            service_account,
        } = match self.submitted.clone() {
            Some(submitted) => submitted,
            None => self.preview_inputs(change.author).await?,
        };
        let inputs_digest = resolve::digest_with(spec, &self.fetch, &change.files, &own, &self.keys);

        let state = self.state().await?;
        let visible = visible_text(&state.stored.state, &own);
        inputs.redactor.extend(&own.redactor, &visible);

        let policies = context.read_policies(&self.reference.namespace).await;
        let rules = policy::rules(&policies.map_err(Problem::unreadable)?, &spec.approval)?;

        let now = ashlar_clock::now();
        let kind = plan_kind(spec.mode);
        let requester = Requester {
            workspace: self.workspace,
            reference: &self.reference,
            status: &self.status,
        };
        let source = PlanSource {
            configuration: Configuration::Current(SourceFiles::Inline(change.files.bundle)),
            inputs: Inputs::Complete(inputs),
            inputs_digest: inputs_digest.clone(),
        };
        let mut params = PreviewParams {
            plan: requester.plan(kind, source, &rules),
            bound: binding::bound_inputs(&own),
            destinations: Destinations::of(&own, &self.keys),
            current_values,
        };
        // Treat the actions in `spec.plan.invoke` as already invoked. Otherwise the plan would only invoke them, and
        // would show none of the proposed changes.
        params.plan.scope.invoked.clone_from(&spec.plan.invoke);
        params.plan.known_digests.extend(change.earlier_digest);

        let is_provisional = !params.unknown_variables().is_empty();
        if !is_provisional {
            params.plan.minimal_refresh = minimal_refresh::permit_preview(self.workspace, &self.status, now);
        }

        let cause = match change.preview.kind {
            ChangeKind::PullRequest { .. } => Cause::PullRequest,
            ChangeKind::PlanRequest => Cause::PlanRequest,
        };
        let work = Work {
            kind: RunKind::Plan(kind, cause),
            action: RunAction::Preview(Box::new(params)),
            cause: Some(cause.as_str().to_owned()),
            revision: Some(change.revision),
            inputs_digest: Some(inputs_digest),
        };
        let mut request = requester.request(work, state.keys.keyring, now);
        request.info.preview = Some(change.preview);
        request.settings.file_keys = context.file_keys(&self.reference);
        request.settings.service_account = service_account;
        request.settings.plan.allow_deferral |= is_provisional;
        Ok(request)
    }

    /// Resolves the preview's spec with its own ServiceAccount, so that RBAC decides which variables the preview receives.
    async fn preview_inputs(&self, author: Author) -> Result<PreviewInputs, Problem> {
        let context = self.context;
        let client = &context.cached_client;
        let capabilities = &context.options.capabilities;
        let spec = &self.workspace.spec;
        self.planned.check_required(spec, &self.objects)?;
        let own = resolve::run_inputs(spec, &self.objects, &self.configs, capabilities, &self.keys)?;

        let settings = spec.pull_requests.clone().unwrap_or_default();
        let spec = preview::spec(
            spec,
            &settings,
            (capabilities.previews, &capabilities.jobs),
            author,
        )?;
        preview::check_account(
            &settings,
            &context.options.service_accounts,
            &self.reference.namespace,
        )?;
        let workspace = Workspace {
            metadata: self.workspace.metadata.clone(),
            spec,
            status: None,
        };
        let dependencies = self.dependencies.as_ref();
        let objects = read_objects(context, client, &self.reference, &workspace, dependencies).await;
        let (mut objects, configs) = objects.map_err(Problem::unreadable)?;

        // Resolve the variables with the current outputs of dependencies, and then with the planned ones.
        let mut current =
            variables::resolve(&workspace.spec, &objects, OnError::SkipVariable).unwrap_or_default();
        self.planned.apply(&workspace.spec, &mut objects);
        let inputs = resolve::run_inputs(&workspace.spec, &objects, &configs, capabilities, &self.keys)
            .map_err(|error| error.within("spec.pullRequests"))?;

        // The current values are returned only if every unknown variable has one.
        let unknown = inputs.variables.iter().filter(|(_, value)| value.is_unknown());
        let values: Option<RawValues> = unknown
            .map(|(name, _)| current.variables.remove_entry(name))
            .collect();
        Ok(PreviewInputs {
            own,
            inputs,
            current_values: values.unwrap_or_default(),
            service_account: workspace.spec.service_account_name,
        })
    }

    /// Fails if the Workspace itself could not plan with its state.
    async fn state(&self) -> Result<Box<StoredState>, Problem> {
        let context = self.context;
        let client = &context.cached_client;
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

/// The state and the provider settings as JSON. A preview receives both, whichever ServiceAccount it runs as.
///
/// The preview must mask the Workspace's secrets that occur in this text, and must not learn any others. Its redactor
/// therefore gets only the secrets that occur here.
fn visible_text(state: &State, own: &RunInputs) -> String {
    let encoded = ashlar_state::write(state, ashlar_value::Dialect::default().version()).unwrap_or_default();
    let settings = serde_json::json!(own.settings);
    format!("{}{settings}", String::from_utf8_lossy(&encoded))
}
