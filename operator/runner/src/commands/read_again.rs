//! Repeats the reads of the data sources and ephemeral resources that a plan's providers depend on, without applying
//! the plan.
//!
//! The operator does this after a plan, to find values that differ at every read, such as a token from a data source.
//! An approval cannot be bound to such a value. The setup is that of an apply, but no resource is planned or changed.
//!
//! With the same setup, the operator reads the missing objects of a plan again before it applies that plan.

use std::{collections::BTreeMap, ffi::OsString, path::PathBuf, sync::Arc};

use ashlar_addr::{ConfigResource, ResourceInstance};
use ashlar_apply::Reading;
use ashlar_config::{Input, VersionCheck};
use ashlar_diag::{Diags, Sources};
use ashlar_plan::{Engine, FinalValues, Plan, Values};
use ashlar_port::NoProgress;
use ashlar_provider::Redactor;
use ashlar_state::State;

use super::apply::load_planned;
use crate::{
    context::RunContext,
    extensions::Extensions,
    filesystem::RunMode,
    providers::{load_schemas, select_planned},
    settings::Settings,
};

/// The inputs of [`read_again`]. All fields but the first are as in [`ApplyRequest`](crate::ApplyRequest).
pub struct ReadAgainRequest<'a> {
    /// The data sources to read in addition to those that providers depend on.
    pub data_sources: &'a [ConfigResource],
    /// The ephemeral variables.
    pub inputs: BTreeMap<Arc<str>, Input>,
    /// Additional environment variables for providers.
    pub env: Vec<(OsString, OsString)>,
    /// The root module's directory.
    pub folder: PathBuf,
    /// Confines functions and providers to this directory.
    pub confines: Option<PathBuf>,
    /// The parts of the source that are present in the `confines` directory.
    pub held: Vec<PathBuf>,
}

/// The result of [`read_again`] or [`find_missing_objects`].
#[non_exhaustive]
pub struct ReadAgainOutcome<T = Reading> {
    /// The result of the reads, or `None` after an error.
    pub reading: Option<T>,
    /// The source files that the diagnostics refer to.
    pub sources: Sources,
    /// Errors and warnings.
    pub diags: Diags,
    /// Removes the run's secrets from a message.
    pub redact: Redactor,
}

/// Reads the data sources and opens the ephemeral resources on which the providers of a plan depend. It changes nothing.
pub async fn read_again(
    settings: &Settings,
    plan: &Plan,
    request: ReadAgainRequest<'_>,
    extensions: Extensions<'_>,
) -> ReadAgainOutcome {
    let data_sources = request.data_sources;
    let read = async |engine: &Engine<'_>| ashlar_apply::read_again(engine, plan, data_sources).await;
    with_engine(settings, plan, &plan.prior_state, request, extensions, read).await
}

/// Reads the objects that a plan did not find, and returns the instances of those that exist now. It changes nothing, and
/// ignores [`ReadAgainRequest::data_sources`]. A preflight in `extensions` can reject the arguments of the providers.
pub async fn find_missing_objects(
    settings: &Settings,
    plan: &Plan,
    request: ReadAgainRequest<'_>,
    extensions: Extensions<'_>,
) -> ReadAgainOutcome<Vec<ResourceInstance>> {
    let read = async |engine: &Engine<'_>| {
        ashlar_apply::find_missing_objects(engine, plan, extensions.preflight).await
    };
    with_engine(settings, plan, &plan.previous_state, request, extensions, read).await
}

/// Calls `read` with an engine that has the plan's configuration, and the providers of the objects in `state`.
async fn with_engine<T>(
    settings: &Settings,
    plan: &Plan,
    state: &State,
    request: ReadAgainRequest<'_>,
    extensions: Extensions<'_>,
    read: impl AsyncFnOnce(&Engine<'_>) -> Result<T, Diags>,
) -> ReadAgainOutcome<T> {
    let mut sources = Sources::new();
    let mode = RunMode::new(request.confines.clone(), request.held.clone());
    let mut context = RunContext::new(settings, &request.folder, mode, &mut sources);
    context.env.clone_from(&request.env);
    context.extensions = extensions.with_version_check(VersionCheck::Warn);
    context.files.plan_timestamp.clone_from(&plan.timestamp);

    let reading = run(&mut context, plan, state, &request, read).await;
    let redact = context.redactor();
    let diags = context.finish();
    ReadAgainOutcome {
        reading,
        sources,
        diags,
        redact,
    }
}

async fn run<T>(
    context: &mut RunContext<'_>,
    plan: &Plan,
    state: &State,
    request: &ReadAgainRequest<'_>,
    read: impl AsyncFnOnce(&Engine<'_>) -> Result<T, Diags>,
) -> Option<T> {
    let (tree, variables) = load_planned(context, plan, &request.inputs)?;

    // An invalid lock file is ignored. It only selects the registry, and the plan's digests verify the executables.
    let locks = context.read_lock_file().unwrap_or_default();
    let selected = select_planned(context.settings, plan, &locks).await;
    let selected = context.diags.take(selected)?;
    context.register_secrets(&variables, state);
    let providers = context.open_providers(selected, &tree, plan.functions.clone());

    let work = async {
        let schemas = load_schemas(&providers.plugins, &tree, state, Some(plan)).await?;
        let options = &plan.options;
        let hooks = context.hooks();
        let no_instances = FinalValues::default();
        let values = Values::new(
            &tree,
            &variables,
            &schemas,
            &options.workspace,
            context.extensions.is_applying.then_some(&no_instances),
            &context.files,
        );
        let engine = Engine::new(
            &tree,
            values,
            &schemas,
            &*providers.plugins,
            &*context.host,
            &NoProgress,
            options,
        );
        read(&engine.with_hooks(&hooks)).await
    };
    let reading = Box::pin(work).await;

    providers.close().await;
    context.diags.take(reading)
}
