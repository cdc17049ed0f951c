//! Turns a Workspace and the objects that it references into the inputs of a run.
//!
//! Inputs are resolved in every reconcile, so a changed Secret takes effect immediately. The status records only keyed
//! hashes of them.
//!
//! The *input digest* is such a hash of the files, variables, environment and plan settings. A new digest invalidates the
//! current plan.
//!
//! | Module | Reads the cluster | Subject |
//! |---|---|---|
//! | `objects` | yes | The referenced Secrets, ConfigMaps and Flux source |
//! | `outputs` | yes | The outputs in the states of other Workspaces |
//! | `provider_configs` | yes | ProviderConfigs and ClusterProviderConfigs |
//! | `apply_identity` | yes | The credentials that only an approved apply receives |
//! | `inline` | no | The files of an inline or ConfigMap source |
//! | `upload` | no | The files that a PlanRequest uploads |
//! | `source` | no | The request for the next fetch, and whether the last fetch is still valid |
//! | `variables` | no | Variables and the environment |
//! | `credentials` | no | Credential files and the kubeconfig |
//! | `settings` | no | The list of the settings that providers receive |
//! | `execution`, `sidecars` | no | Whether runs are Jobs, and which providers are sidecars |
//! | `encryption` | no | The keys of an encrypted state |
//! | `digest` | no | The input digest |
//! | `preview` | no | The reduced spec from which the preview of a pull request gets its inputs |
//! | `retained` | no | The copy of the referenced objects that a destroy can use after they are deleted |

pub(crate) mod apply_identity;
mod credentials;
mod digest;
pub mod encryption;
pub mod execution;
pub mod inline;
pub mod objects;
pub(crate) mod outputs;
pub mod preview;
pub mod provider_configs;
pub(crate) mod retained;
mod settings;
pub(crate) mod sidecars;
pub(crate) mod source;
pub(crate) mod upload;
pub mod variables;

use std::sync::Arc;

use ashlar_api::{InputsStatus, Mode, Workspace, WorkspaceSpec};
use ashlar_controller_model::{
    run::request::SourceFiles,
    settings::{
        apply_identity::IdentityInputs,
        inputs::{InputError, RunInputs},
    },
    sources::{
        bundle::Bundle,
        source::{FetchRequest, LoadedFiles},
        source_mac::FetchedRevision,
    },
};
use ashlar_store::kube::WorkspaceKeys;

use self::{
    execution::JobPolicy, objects::ReferencedObjects, provider_configs::SharedConfigs, sidecars::Sidecars,
    source::ResolvedSource, variables::OnError,
};

/// Everything that a plan of the current spec needs.
pub(crate) struct ResolvedInputs {
    pub(crate) files: SourceFiles,
    pub(crate) inputs: RunInputs,
    /// The value of `status.inputs`, which includes the input digest.
    pub(crate) status: InputsStatus,
    /// A digest of only the inputs that users edit, without credentials or the values of other Workspaces' outputs. It
    /// distinguishes an edit from drift.
    pub(crate) edits: String,
}

/// The result of [`resolve`].
pub(crate) struct Resolution {
    /// The inputs of the current spec, or the first problem with them.
    pub(crate) current: Result<ResolvedInputs, InputError>,
    /// The source, compared with its last fetch. `None` if neither the source nor any module needs to be fetched.
    pub(crate) source: Option<Result<ResolvedSource, InputError>>,
    /// The inputs for a destroy, without the variables that can no longer be resolved. `None` unless the Workspace is
    /// deleted or in `Destroy` mode.
    pub(crate) remaining: Option<Result<RunInputs, InputError>>,
    /// The files of an inline or ConfigMap source, if the Workspace is to be destroyed and `current` is an error. The
    /// destroy then uses the configuration of the last applied plan, and only searches these files for destroy
    /// settings.
    pub(crate) unplanned_files: Option<Bundle>,
    /// The credentials of `spec.applyIdentity`. If they cannot be resolved, neither can the other inputs.
    pub(crate) apply_identity: Option<IdentityInputs>,
}

impl Resolution {
    /// The inputs that a run would receive.
    pub(crate) fn run_inputs(&self) -> Option<&RunInputs> {
        match &self.current {
            Ok(current) => Some(&current.inputs),
            Err(_) => self.remaining.as_ref()?.as_ref().ok(),
        }
    }
}

/// What the administrator makes available to Workspaces.
#[derive(Default)]
pub struct Capabilities {
    pub sidecars: Sidecars,
    pub jobs: JobPolicy,
    pub previews: preview::PreviewPolicy,
    /// Whether the drift checks of several Workspaces may share provider processes.
    pub shared_checks: bool,
    /// Whether one Job may execute the plans of several Workspaces.
    pub reuses_jobs: bool,
    /// Whether no provider starts without Landlock, in a Job or in the operator.
    pub requires_landlock: bool,
}

impl Capabilities {
    /// Whether the drift checks of this Workspace can share provider processes or a Job with those of other Workspaces.
    pub fn groups_checks(&self, spec: &ashlar_api::WorkspaceSpec) -> bool {
        match self.jobs.select(spec, false) {
            Ok(None) => self.shared_checks,
            Ok(Some(_)) => self.reuses_jobs,
            Err(_) => false,
        }
    }
}

/// Resolves the files, variables, environment and credentials of a Workspace from the objects that were read for it.
pub(crate) fn resolve(
    workspace: &Workspace,
    history: source::History<'_>,
    objects: &ReferencedObjects,
    configs: &SharedConfigs,
    capabilities: &Capabilities,
    keys: &WorkspaceKeys,
) -> Resolution {
    let spec = &workspace.spec;
    let destroys = workspace.metadata.deletion_timestamp.is_some() || spec.mode == Mode::Destroy;
    if let Some(error) = &objects.identity_error {
        return Resolution {
            current: Err(error.clone()),
            source: None,
            unplanned_files: None,
            apply_identity: None,
            remaining: destroys.then(|| Err(error.clone())),
        };
    }

    let completed = |inputs| complete(inputs, spec, objects, configs, capabilities, keys);
    let inputs = variables::resolve(spec, objects, OnError::Fail);
    let (files, source) = resolve_files(workspace, history, objects, &inputs, keys);
    let current = files.and_then(|files| {
        let inputs = completed(inputs)?;
        let status = InputsStatus {
            digest: digest::inputs_digest(spec, &files, &inputs, keys),
            observed: objects.hashes(keys),
        };
        Ok(ResolvedInputs {
            edits: digest::edits_digest(spec, &files, &inputs, keys),
            files,
            inputs,
            status,
        })
    });

    let remaining = destroys.then(|| completed(variables::resolve(spec, objects, OnError::SkipVariable)));
    let is_unplanned = destroys && current.is_err() && !spec.source.is_fetched();
    let unplanned_files = if is_unplanned {
        inline::bundle(spec, objects).ok()
    } else {
        None
    };
    Resolution {
        current,
        source,
        remaining,
        unplanned_files,
        apply_identity: apply_identity::resolve(spec, objects).ok().flatten(),
    }
}

/// Returns the files to plan, and the value of [`Resolution::source`].
fn resolve_files(
    workspace: &Workspace,
    history: source::History<'_>,
    objects: &ReferencedObjects,
    inputs: &Result<RunInputs, InputError>,
    keys: &WorkspaceKeys,
) -> (
    Result<SourceFiles, InputError>,
    Option<Result<ResolvedSource, InputError>>,
) {
    // An inline or ConfigMap source can be planned directly, unless it needs a fetch too, for example for its modules.
    let spec = &workspace.spec;
    let inline = if spec.source.is_fetched() {
        None
    } else {
        match inline::bundle(spec, objects) {
            Ok(bundle) if inline::needs_fetch(spec, &bundle) => Some(Arc::new(bundle)),
            bundle => return (bundle.map(SourceFiles::Inline), None),
        }
    };

    let variables = inputs.clone().map(|inputs| inputs.variables);
    let source = source::resolve(workspace, history, objects, inline, variables, keys);
    let files = source
        .as_ref()
        .map_err(Clone::clone)
        .and_then(ResolvedSource::files);
    (files, Some(source))
}

/// Adds the execution settings and the credentials to the variables and the environment in `inputs`.
fn complete(
    inputs: Result<RunInputs, InputError>,
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
    configs: &SharedConfigs,
    capabilities: &Capabilities,
    keys: &WorkspaceKeys,
) -> Result<RunInputs, InputError> {
    let job = capabilities.jobs.select(spec, objects.is_namespace_terminating)?;
    let sidecars = match job {
        Some(_) => Default::default(),
        None => sidecars::select(&capabilities.sidecars, &objects.namespace, spec)?,
    };
    let mut inputs = RunInputs {
        sidecars,
        job,
        ..inputs?
    };

    provider_configs::add(&mut inputs, spec, configs)?;
    credentials::add(&mut inputs, spec, objects, keys)?;
    if let Some(error) = &objects.missing_account
        && inputs.needs_account()
    {
        return Err(error.clone());
    }

    inputs.settings = settings::list(spec, objects, configs);
    if let Some(identity) = apply_identity::resolve(spec, objects)? {
        inputs.apply_identity = Some(apply_identity::bind(
            &identity,
            &inputs,
            capabilities.requires_landlock,
            keys,
        )?);
    }
    Ok(inputs)
}

/// Resolves the inputs of a run without the source's files, so the source need not have been fetched.
pub(crate) fn run_inputs(
    spec: &WorkspaceSpec,
    objects: &ReferencedObjects,
    configs: &SharedConfigs,
    capabilities: &Capabilities,
    keys: &WorkspaceKeys,
) -> Result<RunInputs, InputError> {
    if let Some(error) = &objects.identity_error {
        return Err(error.clone());
    }

    let inputs = variables::resolve(spec, objects, OnError::Fail);
    complete(inputs, spec, objects, configs, capabilities, keys)
}

/// The request with which a Workspace would fetch its remote source.
pub(crate) fn fetch_request(
    workspace: &Workspace,
    history: source::History<'_>,
    objects: &ReferencedObjects,
    keys: &WorkspaceKeys,
) -> Result<FetchRequest, InputError> {
    if let Some(error) = &objects.identity_error {
        return Err(error.clone());
    }

    let variables =
        variables::resolve(&workspace.spec, objects, OnError::Fail).map(|inputs| inputs.variables);
    source::resolve(workspace, history, objects, None, variables, keys).map(|source| source.request)
}

/// The input digest that a Workspace has once `request` has fetched these files.
pub(crate) fn digest_with(
    spec: &WorkspaceSpec,
    request: &FetchRequest,
    files: &LoadedFiles,
    inputs: &RunInputs,
    keys: &WorkspaceKeys,
) -> String {
    let fetched = FetchedRevision {
        config_digest: files.config_digest.clone(),
        ..FetchedRevision::default()
    };
    let files = SourceFiles::Fetched(Box::new(request.clone()), fetched);
    digest::inputs_digest(spec, &files, inputs, keys)
}

#[cfg(test)]
mod tests;
