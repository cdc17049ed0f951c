//! Turns a Workspace and the objects that it references into the inputs of a run.
//!
//! `objects` reads from the cluster; everything else is pure. Inputs are resolved in every reconcile, so a changed Secret
//! takes effect immediately. The status records only keyed hashes of them.

mod credentials;
mod digest;
pub(crate) mod encryption;
pub(crate) mod execution;
pub(crate) mod inline;
pub(crate) mod objects;
pub(crate) mod outputs;
pub(crate) mod provider_configs;
pub(crate) mod retained;
mod settings;
pub(crate) mod sidecars;
pub(crate) mod source;
pub(crate) mod variables;

use std::sync::Arc;

use ashlar_api::{InputsStatus, Mode, Workspace};
use ashlar_store::kube::WorkspaceKeys;

use self::{
    execution::JobPolicy, objects::ReferencedObjects, provider_configs::SharedConfigs, sidecars::Sidecars,
    source::ResolvedSource, variables::OnError,
};
use crate::model::{
    inputs::{InputError, RunInputs},
    request::SourceFiles,
};

/// Everything that a plan of the current spec needs.
pub(crate) struct ResolvedInputs {
    pub(crate) files: SourceFiles,
    pub(crate) inputs: RunInputs,
    pub(crate) status: InputsStatus,
    /// A digest of the inputs that users edit.
    pub(crate) edits: String,
}

pub(crate) struct Resolution {
    pub(crate) current: Result<ResolvedInputs, InputError>,
    /// `None` if neither the source nor any module needs to be fetched.
    pub(crate) source: Option<Result<ResolvedSource, InputError>>,
    /// For a Workspace that is deleted or in `Destroy` mode, the inputs that are still available.
    pub(crate) remaining: Option<Result<RunInputs, InputError>>,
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
pub(crate) struct Capabilities {
    pub(crate) sidecars: Sidecars,
    pub(crate) jobs: JobPolicy,
}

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
            remaining: destroys.then(|| Err(error.clone())),
        };
    }
    let complete = |inputs: Result<RunInputs, InputError>| {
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
        if let Some(error) = objects
            .missing_account
            .as_ref()
            .filter(|_| inputs.needs_account())
        {
            return Err(error.clone());
        }
        inputs.settings = settings::list(spec, objects, configs);
        Ok(inputs)
    };
    let inputs = variables::resolve(spec, objects, OnError::Fail);
    let fetch = |bundle| {
        let variables = inputs.clone().map(|inputs| inputs.variables);
        let source = source::resolve(workspace, history, objects, bundle, variables, keys);
        (
            source
                .as_ref()
                .map_err(Clone::clone)
                .and_then(ResolvedSource::files),
            Some(source),
        )
    };
    let (files, source) = match (!spec.source.is_fetched()).then(|| inline::bundle(spec, objects)) {
        None => fetch(None),
        Some(Ok(bundle)) if inline::needs_fetch(spec, &bundle) => fetch(Some(Arc::new(bundle))),
        Some(bundle) => (bundle.map(SourceFiles::Inline), None),
    };
    let current = files.and_then(|files| {
        let inputs = complete(inputs)?;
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
    let remaining = destroys.then(|| complete(variables::resolve(spec, objects, OnError::SkipVariable)));
    Resolution {
        current,
        source,
        remaining,
    }
}

#[cfg(test)]
mod tests;
