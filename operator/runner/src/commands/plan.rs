//! Creates a plan.
//!
//! The entry points differ only in their optional settings and in whether they encode the plan. All call [`plan_for`].

use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    ffi::OsString,
    mem,
    path::PathBuf,
    sync::Arc,
};

use ashlar_config::{
    Files as SourceFiles, Input, MissingValuePolicy, ResolvedVariables, Tree, apply_time_variables,
};
use ashlar_diag::{Diags, Sources};
use ashlar_plan::{FunctionResults, Inputs, Options, Plan, Schemas, locate_generated, wire};
use ashlar_port::{NoProgress, Progress};
use ashlar_provider::{Purpose, Redactor};
use ashlar_state::State;
use ashlar_value::Dialect;

use super::{child_imports, requested_import::RequestedImport};
use crate::{
    context::{LockFileUse, RunContext, RunProviders},
    extensions::Extensions,
    filesystem::{FileResults, RunMode},
    modules::{Modules, RootModule},
    providers::validate_config,
    settings::Settings,
};

/// The inputs of a plan.
pub struct PlanRequest {
    /// The names and contents of the root module's files. With [`Modules::Kept`], also those of its child modules.
    ///
    /// In a [read-only](ashlar_plan::Hooks::only_reads) plan, the last file can have a name like `<NAME>.tf`, with the
    /// angle brackets. Its `import` blocks then replace those of all modules, and its other blocks are ignored.
    pub files: SourceFiles,
    /// Where to find child modules.
    pub modules: Modules,
    /// Variable values.
    pub inputs: BTreeMap<Arc<str>, Input>,
    /// The source files that the spans in `inputs` refer to.
    pub sources: Sources,
    /// Additional environment variables for providers.
    pub env: Vec<(OsString, OsString)>,
    /// The planning options.
    pub options: Options,
    /// The prior state.
    pub state: State,
    /// The root module's directory, which is the working directory of providers and functions.
    pub folder: PathBuf,
    /// Confines functions and providers to this directory, which contains `folder`. `None` selects a local run.
    pub confines: Option<PathBuf>,
    /// The parts of the source that are present in the `confines` directory. Empty means the whole source.
    /// [`RunFiles::held`](crate::RunFiles::held) describes the format.
    pub held: Vec<PathBuf>,
    /// Whether to ignore the provider versions in the lock file.
    pub upgrade: bool,
    /// If set, configuration is generated for imports without a resource block, under this file name.
    pub generate: Option<Arc<str>>,
}

/// The result of planning.
pub struct PlanOutcome {
    /// The plan and its *stored form*, which is its encoding as bytes. A partial plan is marked as errored.
    pub plan: Option<(Plan, Vec<u8>)>,
    /// The provider schemas.
    pub schemas: Schemas,
    /// The source files that the diagnostics refer to.
    pub sources: Sources,
    /// Errors and warnings.
    pub diags: Diags,
    /// Removes the run's secrets from a message.
    pub redact: Redactor,
}

/// Loads the configuration, installs and starts its providers, and creates a plan.
pub async fn plan(settings: &Settings, request: PlanRequest, progress: &dyn Progress) -> PlanOutcome {
    plan_with(settings, request, progress, Extensions::default()).await
}

/// Like [`plan`], but does not redact the values of the environment variables named in `public_env`.
pub async fn plan_with_public_env(
    settings: &Settings,
    request: PlanRequest,
    progress: &dyn Progress,
    public_env: &[String],
) -> PlanOutcome {
    let extensions = Extensions::default().with_public_env(public_env);
    plan_with(settings, request, progress, extensions).await
}

/// Like [`plan`], with optional settings.
pub async fn plan_with(
    settings: &Settings,
    request: PlanRequest,
    progress: &dyn Progress,
    extensions: Extensions<'_>,
) -> PlanOutcome {
    let usage = match extensions.purpose {
        Some(Purpose::SharedCheck { .. }) => PlanUsage::Show,
        _ => PlanUsage::Store,
    };
    plan_for(settings, request, progress, extensions, usage).await
}

/// Like [`plan`], for a plan that will not be saved or applied. Its stored form is empty.
pub async fn plan_unsaved(settings: &Settings, request: PlanRequest, progress: &dyn Progress) -> PlanOutcome {
    plan_for(
        settings,
        request,
        progress,
        Extensions::default(),
        PlanUsage::Show,
    )
    .await
}

/// Like [`plan`], for a plan that this process will apply without saving it. Its stored form is empty: pass the plan through
/// [`wire::round_trip`] to [`apply_decoded`](crate::apply_decoded).
pub async fn plan_for_apply(
    settings: &Settings,
    request: PlanRequest,
    progress: &dyn Progress,
) -> PlanOutcome {
    plan_for(
        settings,
        request,
        progress,
        Extensions::default(),
        PlanUsage::Apply,
    )
    .await
}

/// How the caller will use a plan.
#[derive(Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum PlanUsage {
    /// The plan is only displayed, as for [`plan_unsaved`].
    Show,
    /// This process applies the plan without saving it, as for [`plan_for_apply`].
    Apply,
    /// The plan is saved.
    Store,
}

/// Like [`plan_with`], for any use of the plan.
pub async fn plan_for(
    settings: &Settings,
    mut request: PlanRequest,
    progress: &dyn Progress,
    extensions: Extensions<'_>,
    usage: PlanUsage,
) -> PlanOutcome {
    let mut sources = mem::take(&mut request.sources);
    let mode = RunMode::new(request.confines.clone(), request.held.clone());
    let mut context = RunContext::new(settings, &request.folder, mode, &mut sources);
    context.env.clone_from(&request.env);
    context.extensions = extensions;
    context.purpose = extensions.purpose.cloned().unwrap_or_default();
    if extensions.is_hypothetical {
        context.files.plan_timestamp.clear();
    }

    // The budget tracks the run's evaluation limits. For a large plan, it also owns a permit that makes other large
    // plans wait. This clone outlives `context`, so that the permit lasts until the plan has been encoded.
    let budget = context.files.budget.clone();
    let (plan, schemas) = run(&mut context, request, progress, usage)
        .await
        .unwrap_or_default();
    let redact = context.redactor();
    let mut diags = context.finish();

    // Drop the partial plan of a run that exceeded a limit. It is too large to be worth encoding and showing.
    let plan = plan.and_then(|plan| {
        budget.check().ok()?;
        let bytes = diags.take(stored_form(&plan, usage))?;
        Some((plan, bytes))
    });

    PlanOutcome {
        plan,
        schemas,
        sources,
        diags,
        redact,
    }
}

/// Encodes a plan that will be saved. Any other plan is only checked, and its stored form is empty.
fn stored_form(plan: &Plan, usage: PlanUsage) -> Result<Vec<u8>, Diags> {
    let version = plan.options.dialect.version();
    match usage {
        PlanUsage::Store => wire::encode(plan, version),
        PlanUsage::Show | PlanUsage::Apply => wire::check(plan, version).map(|()| Vec::new()),
    }
}

/// Runs all steps of a plan. Returns `None` if the run failed before the planner started. Otherwise, returns the planner's
/// plan, if it produced one, and the schemas.
async fn run(
    context: &mut RunContext<'_>,
    mut request: PlanRequest,
    progress: &dyn Progress,
    usage: PlanUsage,
) -> Option<(Option<Plan>, Schemas)> {
    let state = request.state;
    let options = request.options;

    let requested = RequestedImport::take(&mut request.files, &context.hooks());
    let root = RootModule::new(&request.files, options.dialect, &request.inputs);
    let (mut tree, files) = context.load(root, &request.modules);
    if let Some(requested) = requested {
        requested.replace_imports(&mut tree, context);
    }
    if options.mode == ashlar_plan::Mode::Destroy
        && ashlar_plan::Hooks::destroy_ignores_imports(&context.hooks())
    {
        child_imports::discard(&mut tree);
    }
    context.ensure_applicable(&tree)?;

    let file_results = FileResults::for_plan(options.dialect);
    context.files.results = Some(file_results.clone());
    let mut variables = context.resolve_variables(&tree, &request.inputs, MissingValuePolicy::Refused)?;
    let supplied_values = mem::take(&mut variables.given);

    let lock_file_use = if request.upgrade {
        LockFileUse::Upgrade
    } else {
        LockFileUse::Update
    };
    let selected = context.select_providers(&tree, &state, lock_file_use).await?;
    context.register_secrets(&variables.values, &state);
    let providers = context.open_providers(selected, &tree, FunctionResults::default());
    let schemas = context.schemas_or_close(&providers, &tree, &state).await?;

    let inputs = Inputs {
        files,
        packages: request.modules.packages(),
        given_again: apply_time_variables(tree.root(), &request.inputs),
        generate: request.generate.clone(),
        progress,
        ..planner_inputs(context, &providers, &tree, &schemas, variables, state, options).await
    };
    let mut planned = ashlar_plan::plan_with_hooks(inputs, &context.hooks()).await;

    context.diags.extend(match &request.generate {
        Some(name) => locate_generated(planned.diags, planned.plan.as_ref(), name, context.sources),
        None => planned.diags,
    });

    if let Some(plan) = &mut planned.plan {
        plan.functions = providers.functions.results();
        let may_be_applied = usage != PlanUsage::Show;
        let file_calls = file_results.finish(&context.files, context.sources, may_be_applied);
        plan.functions.merge(file_calls);
        plan.given = supplied_values;
        child_imports::record_evaluation(plan, &tree);
    }

    providers.close().await;
    Some((planned.plan, schemas))
}

/// Validates the configuration, and returns the planner inputs that a plan and a query have in common.
pub(super) async fn planner_inputs<'a>(
    context: &'a RunContext<'_>,
    providers: &'a RunProviders,
    tree: &'a Tree,
    schemas: &'a Schemas,
    variables: ResolvedVariables,
    state: State,
    options: Options,
) -> Inputs<'a> {
    let validated = tree_to_validate(tree, &options);
    Inputs {
        checked: validate_config(&validated, schemas, &context.files, &providers.plugins).await,
        tree,
        files: Vec::new(),
        packages: BTreeMap::new(),
        variables: variables.values,
        places: variables.places,
        refused: variables.refused,
        given_again: BTreeSet::new(),
        state,
        options,
        schemas,
        providers: &*providers.for_engine,
        pins: providers.pins.clone(),
        caps: &context.files,
        outside: &*context.host,
        progress: &NoProgress,
        timestamp: context.started_at.clone(),
        generate: None,
        query: false,
    }
}

/// Omits `replace_triggered_by` from the validation of a destroy, which replaces nothing. A deleted Workspace is
/// destroyed with its last applied configuration, and earlier releases applied entries that OpenTofu's validation
/// rejects.
fn tree_to_validate<'t>(tree: &'t Tree, options: &Options) -> Cow<'t, Tree> {
    if options.mode != ashlar_plan::Mode::Destroy || options.dialect != Dialect::OpenTofu {
        return Cow::Borrowed(tree);
    }

    let mut tree = tree.clone();
    for member in tree.members.values_mut() {
        for config in member.module.resources.values_mut() {
            config.lifecycle.replace_triggered_by.clear();
        }
    }
    Cow::Owned(tree)
}
