//! Evaluates a configuration against a state without planning, for the `console` and `graph` commands.

use std::{collections::BTreeMap, ffi::OsString, path::PathBuf, sync::Arc};

use ashlar_config::{Input, MissingValuePolicy, Tree, VersionCheck};
use ashlar_diag::{Diags, Sources};
use ashlar_graph::Graph;
use ashlar_plan::{
    FunctionResults, Schemas, Selection, Values,
    graph::{GraphInputs, Node, build},
};
use ashlar_provider::Redactor;
use ashlar_state::State;
use ashlar_value::{Dialect, Value};

use crate::{
    context::{LockFileUse, RunContext, RunProviders},
    filesystem::{RunFiles, RunMode},
    modules::{ModuleInstaller, Modules, RootModule},
    settings::Settings,
};

/// The inputs of [`evaluate_state`].
pub struct EvaluateRequest {
    /// The names and contents of the root module's files.
    pub files: Vec<(Arc<str>, Arc<str>)>,
    /// Variable values. A required variable without a value is unknown.
    pub inputs: BTreeMap<Arc<str>, Input>,
    /// Additional environment variables for providers.
    pub env: Vec<(OsString, OsString)>,
    /// The state that supplies the values of resources.
    pub state: State,
    /// The root module's directory.
    pub folder: PathBuf,
    /// The value of `terraform.workspace`.
    pub workspace: String,
    /// The configuration's language dialect.
    pub dialect: Dialect,
    /// Installs remote modules. With `None`, calling one is an error.
    pub packages: Option<ModuleInstaller>,
}

/// A loaded configuration with its state and providers, ready to evaluate expressions.
pub struct StateEvaluator {
    /// Removes the secrets of the variables and the state from a message.
    pub redact: Redactor,
    tree: Tree,
    variables: BTreeMap<Arc<str>, Value>,
    state: State,
    schemas: Schemas,
    workspace: String,
    files: RunFiles,
    providers: RunProviders,
}

impl StateEvaluator {
    /// Stops the provider processes.
    pub async fn close(&self) {
        self.providers.close().await;
    }

    /// Builds the dependency graph. If `until` names a pass, construction stops after it.
    pub fn graph(&self, until: Option<&str>) -> Graph<Node> {
        let inputs = GraphInputs {
            tree: &self.tree,
            state: &self.state,
            schemas: &self.schemas,
            invoke: &[],
            refused: &BTreeMap::new(),
            selection: &Selection::whole(),
            applying: false,
        };
        build(&inputs, until)
    }

    /// Resets the used time and memory, so that each expression in a console has the full limits.
    pub fn reset_budget(&self) {
        self.files.made.store(0, std::sync::atomic::Ordering::Relaxed);
        self.files.budget.resume();
    }

    /// Evaluates all named values of the configuration.
    pub fn values(&self) -> (Values<'_>, Diags) {
        ashlar_plan::evaluate_state(
            &self.tree,
            &self.variables,
            &self.state,
            &self.schemas,
            &self.workspace,
            &self.files,
        )
    }
}

/// Prepares a [`StateEvaluator`]. `sources` holds the files that the spans of the inputs refer to.
pub async fn evaluate_state(
    settings: &Settings,
    request: EvaluateRequest,
    sources: &mut Sources,
) -> (Option<StateEvaluator>, Diags) {
    evaluate_state_with(settings, request, VersionCheck::Enforce, sources).await
}

/// Like [`evaluate_state`], but `version_check` selects the effect of an unmet version constraint.
pub async fn evaluate_state_with(
    settings: &Settings,
    request: EvaluateRequest,
    version_check: VersionCheck,
    sources: &mut Sources,
) -> (Option<StateEvaluator>, Diags) {
    let mut context = RunContext::new(settings, &request.folder, RunMode::Local, sources);
    context.extensions.version_check = version_check;
    context.env.clone_from(&request.env);
    // In a console, impure functions such as `timestamp()` have known results.
    context.files.applying = true;

    let evaluator = prepare(&mut context, request).await;
    (evaluator, context.finish())
}

async fn prepare(context: &mut RunContext<'_>, request: EvaluateRequest) -> Option<StateEvaluator> {
    let state = request.state;
    let root = RootModule::new(&request.files, request.dialect, &request.inputs);
    let (tree, _) = context.load(root, &request.packages.map_or(Modules::Beside, Modules::Fetched));
    context.ensure_no_errors()?;

    let variables = context.resolve_variables(&tree, &request.inputs, MissingValuePolicy::Unknown)?;
    context.diags.extend(variables.refused.into_values().flatten());
    context.ensure_no_errors()?;

    let selected = context.select_providers(&tree, &state, LockFileUse::Read).await?;
    context.register_secrets(&variables.values, &state);
    let providers = context.open_providers(selected, &tree, FunctionResults::default());
    let schemas = context.schemas_or_close(&providers, &tree, &state).await?;

    Some(StateEvaluator {
        redact: context.redactor(),
        tree,
        variables: variables.values,
        state,
        schemas,
        workspace: request.workspace,
        files: context.files.clone(),
        providers,
    })
}
