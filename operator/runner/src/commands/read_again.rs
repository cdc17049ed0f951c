//! Repeats the reads of the data sources and ephemeral resources that a plan's providers depend on, without applying
//! the plan.
//!
//! The operator does this after a plan, to find values that differ at every read, such as a token from a data source.
//! An approval cannot be bound to such a value. The setup is that of an apply, but no resource is planned or changed.

use std::{collections::BTreeMap, ffi::OsString, path::PathBuf, sync::Arc};

use ashlar_addr::ConfigResource;
use ashlar_apply::Reading;
use ashlar_config::{Input, VersionCheck};
use ashlar_diag::{Diags, Sources};
use ashlar_plan::{Engine, Plan, Values};
use ashlar_port::NoProgress;
use ashlar_provider::Redactor;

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

/// The result of [`read_again`].
#[non_exhaustive]
pub struct ReadAgainOutcome {
    /// The result of the reads, or `None` after an error.
    pub reading: Option<Reading>,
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
    let mut sources = Sources::new();
    let mode = RunMode::new(request.confines.clone(), request.held.clone());
    let mut context = RunContext::new(settings, &request.folder, mode, &mut sources);
    context.env.clone_from(&request.env);
    context.extensions = extensions.with_version_check(VersionCheck::Warn);
    context.files.plan_timestamp.clone_from(&plan.timestamp);

    let reading = run(&mut context, plan, &request).await;
    let redact = context.redactor();
    let diags = context.finish();
    ReadAgainOutcome {
        reading,
        sources,
        diags,
        redact,
    }
}

async fn run(context: &mut RunContext<'_>, plan: &Plan, request: &ReadAgainRequest<'_>) -> Option<Reading> {
    let (tree, variables) = load_planned(context, plan, &request.inputs)?;

    // An invalid lock file is ignored. It only selects the registry, and the plan's digests verify the executables.
    let locks = context.read_lock_file().unwrap_or_default();
    let selected = select_planned(context.settings, plan, &locks).await;
    let selected = context.diags.take(selected)?;
    context.register_secrets(&variables, &plan.prior_state);
    let providers = context.open_providers(selected, &tree, plan.functions.clone());

    let read = async {
        let schemas = load_schemas(&providers.plugins, &tree, &plan.prior_state, Some(plan)).await?;
        let options = &plan.options;
        let hooks = context.hooks();
        let values = Values::new(
            &tree,
            &variables,
            &schemas,
            &options.workspace,
            None,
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
        ashlar_apply::read_again(&engine.with_hooks(&hooks), plan, request.data_sources).await
    };
    let reading = Box::pin(read).await;

    providers.close().await;
    context.diags.take(reading)
}
