//! Applies a stored plan.
//!
//! An apply loads the configuration from the plan, selects the provider executables that the plan pinned, and then calls
//! the engine, which writes the journal and the state to the caller's store.

use std::{borrow::Cow, collections::BTreeMap, ffi::OsString, path::PathBuf, sync::Arc};

use ashlar_apply::{Counts, GracePeriods, Inputs, Persistence};
use ashlar_config::{Input, InputValue, Origin, Tree, VersionCheck, variables_at_apply};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_eval::with_run_budget;
use ashlar_funcs::is_cancellation;
use ashlar_plan::{Plan, Schemas, wire};
use ashlar_port::{Progress, RunStore, StopFlag};
use ashlar_provider::Redactor;
use ashlar_provisioner::ProvisionerRunner;
use ashlar_state::State;
use ashlar_value::Value;

use super::child_imports;
use crate::{
    context::RunContext,
    extensions::Extensions,
    filesystem::{FileResults, RunMode},
    limits::with_evaluation_limits,
    modules::{ModuleLocations, Modules, RootModule, load_module},
    providers::{load_schemas, select_planned},
    settings::Settings,
    stop::until_stopped,
};

/// The inputs of an apply.
pub struct ApplyRequest<'a> {
    /// The approved plan, in its stored form.
    pub plan: &'a [u8],
    /// Variable values. Ephemeral variables must be supplied again, because a plan does not store them.
    pub inputs: BTreeMap<Arc<str>, Input>,
    /// The source files that the spans in `inputs` refer to.
    pub sources: Sources,
    /// Additional environment variables for providers and provisioners.
    pub env: Vec<(OsString, OsString)>,
    /// The root module's directory.
    pub folder: PathBuf,
    /// Confines functions and providers to this directory, which contains `folder`. `None` selects a local run.
    pub confines: Option<PathBuf>,
    /// The parts of the source that are present in the `confines` directory. Empty means the whole source.
    /// [`RunFiles::held`](crate::RunFiles::held) describes the format.
    pub held: Vec<PathBuf>,
    /// Stores the journal and the state. The caller must hold the state's lock.
    pub store: &'a dyn RunStore,
    /// Once this flag is set, no further change starts.
    pub stop: &'a StopFlag,
    /// How long providers have to finish their calls after `stop` is set.
    pub patience: GracePeriods,
}

/// The result of an apply.
pub struct ApplyOutcome {
    /// The new state, or `None` if the apply did not start.
    pub state: Option<State>,
    /// Whether the results are in the saved state, only in the journal, or complete in neither.
    pub kept: Persistence,
    /// The source files that the diagnostics refer to.
    pub sources: Sources,
    /// Errors and warnings.
    pub diags: Diags,
    /// Whether the apply was stopped before all steps had run.
    pub interrupted: bool,
    /// The numbers of completed changes.
    pub counts: Counts,
    /// The provider schemas.
    pub schemas: Schemas,
    /// Removes the run's secrets from a message.
    pub redact: Redactor,
}

/// Applies a stored plan. If its files may have been edited, call [`check_files`](crate::check_files) first.
pub async fn apply(settings: &Settings, request: ApplyRequest<'_>, progress: &dyn Progress) -> ApplyOutcome {
    apply_with(settings, request, progress, Extensions::default()).await
}

/// Like [`apply`], but does not redact the values of the environment variables named in `public_env`.
pub async fn apply_with_public_env(
    settings: &Settings,
    request: ApplyRequest<'_>,
    progress: &dyn Progress,
    public_env: &[String],
) -> ApplyOutcome {
    let extensions = Extensions::default().with_public_env(public_env);
    apply_with(settings, request, progress, extensions).await
}

/// Like [`apply`], with optional settings.
pub async fn apply_with(
    settings: &Settings,
    request: ApplyRequest<'_>,
    progress: &dyn Progress,
    extensions: Extensions<'_>,
) -> ApplyOutcome {
    decode_and_apply(settings, None, request, progress, extensions).await
}

/// Like [`apply_with`], for a caller that already has the decoded plan, from [`wire::decode`] or [`wire::round_trip`].
/// This avoids a second copy of the plan. [`ApplyRequest::plan`] is not read, and can be empty.
pub async fn apply_decoded(
    settings: &Settings,
    plan: &Plan,
    request: ApplyRequest<'_>,
    progress: &dyn Progress,
    extensions: Extensions<'_>,
) -> ApplyOutcome {
    decode_and_apply(settings, Some(plan), request, progress, extensions).await
}

/// Applies `decoded`, or the plan in the request if that is `None`.
async fn decode_and_apply(
    settings: &Settings,
    decoded: Option<&Plan>,
    mut request: ApplyRequest<'_>,
    progress: &dyn Progress,
    extensions: Extensions<'_>,
) -> ApplyOutcome {
    let mut outcome = ApplyOutcome {
        state: None,
        kept: Persistence::State,
        sources: Sources::new(),
        diags: Diags::new(),
        interrupted: false,
        counts: Counts::default(),
        schemas: Schemas::new(),
        redact: Arc::new(str::to_owned),
    };

    let mut sources = std::mem::take(&mut request.sources);
    let mode = RunMode::new(request.confines.clone(), request.held.clone());
    let mut context = RunContext::new(settings, &request.folder, mode, &mut sources);
    context.env.clone_from(&request.env);
    // The version constraints were checked when the plan was created.
    context.extensions = extensions.with_version_check(VersionCheck::Warn);
    context.files.budget = settings.evaluation.apply_budget(request.stop);

    let plan = match decoded {
        Some(plan) => Some(Cow::Borrowed(plan)),
        None => context.diags.take(wire::decode(request.plan)).map(Cow::Owned),
    };
    if let Some(plan) = plan {
        run(&mut context, &plan, request, progress, &mut outcome).await;
    }

    outcome.redact = context.redactor();
    let diags = context.finish();
    // The diagnostic for a cancelled evaluation is not an error of the apply. It is reported as an interruption.
    outcome.interrupted |= diags.iter().any(is_cancellation);
    outcome.diags = diags.into_iter().filter(|diag| !is_cancellation(diag)).collect();
    outcome.sources = sources;
    outcome
}

/// Converts the variable values stored in a plan back to inputs.
pub fn planned_inputs(plan: &Plan) -> BTreeMap<Arc<str>, Input> {
    let input = |value: &Value| Input {
        value: InputValue::Value(value.clone().unmark_deep().0, None),
        origin: Origin::Shared,
    };
    let values = plan.variables.iter();
    values.map(|(name, value)| (name.clone(), input(value))).collect()
}

/// Returns the errors that [`apply`] would report for `inputs`, such as a value that differs from the planned one.
pub fn check_apply_inputs(plan: &Plan, inputs: &BTreeMap<Arc<str>, Input>, sources: &mut Sources) -> Diags {
    let dialect = plan.options.dialect;
    let no_inputs = BTreeMap::new();
    // The diagnostics are ignored, because the apply itself reports errors in the configuration.
    let (root, _, _) = load_module(&plan.config, dialect, &no_inputs, &mut (), &mut Sources::new());
    let planned = &plan.variables;
    let ephemeral = &plan.given_again;
    let (_, diags) =
        with_evaluation_limits(|| variables_at_apply(root.root(), planned, ephemeral, inputs, sources));
    diags.into_iter().filter(Diag::is_error).collect()
}

/// Loads the plan's configuration, and combines its variables with the ephemeral ones in `inputs`.
pub(super) fn load_planned(
    context: &mut RunContext<'_>,
    plan: &Plan,
    inputs: &BTreeMap<Arc<str>, Input>,
) -> Option<(Tree, BTreeMap<Arc<str>, Value>)> {
    let planned_inputs = planned_inputs(plan);
    let root = RootModule::new(&plan.config, plan.options.dialect, &planned_inputs);
    let (tree, _) = context.load(root, &Modules::Kept(ModuleLocations::of_plan(plan)));
    context.ensure_applicable(&tree)?;

    let (variables, diags) = with_run_budget(&context.files.budget, || {
        let planned = &plan.variables;
        let ephemeral = &plan.given_again;
        variables_at_apply(tree.root(), planned, ephemeral, inputs, context.sources)
    });

    // This discards the configuration's warnings, which the plan has already reported.
    context.diags = diags;
    context.diags.extend(child_imports::check_evaluated(plan, &tree));
    context.ensure_no_errors()?;
    Some((tree, variables))
}

/// Applies the plan and fills in `outcome`. Returns `None` if the run ended before its providers were opened.
async fn run(
    context: &mut RunContext<'_>,
    plan: &Plan,
    request: ApplyRequest<'_>,
    progress: &dyn Progress,
    outcome: &mut ApplyOutcome,
) -> Option<()> {
    let (tree, variables) = load_planned(context, plan, &request.inputs)?;
    context.files.plan_timestamp.clone_from(&plan.timestamp);
    context.files.applying = true;
    context.files.results = Some(FileResults::for_apply(plan, &request.folder));

    // An invalid dependency lock file is ignored. The file only selects the registry here, and the executables are
    // verified with the digests in the plan.
    let locks = context.read_lock_file().unwrap_or_default();
    // Installing and starting providers can be slow, and is safe to cancel because no change has started.
    let selected = until_stopped(request.stop, select_planned(context.settings, plan, &locks)).await;
    outcome.interrupted = selected.is_none();
    let selected = context.diags.take(selected?)?;

    context.register_secrets(&variables, &plan.prior_state);
    let provisioners = ProvisionerRunner::new(
        context.settings.provisioners.clone(),
        context.launch_options(),
        request.folder.clone(),
        Arc::new(context.files.clone()),
    );
    let providers = context.open_providers(selected, &tree, plan.functions.clone());

    let schemas = load_schemas(&providers.plugins, &tree, &plan.prior_state, Some(plan));
    match until_stopped(request.stop, schemas).await {
        None => outcome.interrupted = true,
        Some(Err(diags)) => context.diags.extend(diags),
        Some(Ok(schemas)) => {
            let inputs = Inputs {
                plan,
                variables: &variables,
                tree: &tree,
                schemas: &schemas,
                providers: &*providers.for_engine,
                provisioners: &provisioners,
                caps: &context.files,
                outside: &*context.host,
                progress,
                store: request.store,
                stop: request.stop,
                patience: request.patience,
                terraform_version: tree.root().dialect.version(),
            };
            let hooks = context.hooks();
            let applied = match context.extensions.preflight {
                Some(preflight) => ashlar_apply::apply_with_preflight(inputs, &hooks, preflight).await,
                None => ashlar_apply::apply_with_hooks(inputs, &hooks).await,
            };

            context.diags.extend(applied.diags);
            outcome.state = Some(applied.state);
            outcome.kept = applied.kept;
            outcome.interrupted = applied.interrupted;
            outcome.counts = applied.counts;
            outcome.schemas = schemas;
        }
    }

    providers.close().await;
    Some(())
}
