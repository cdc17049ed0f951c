//! Runs the `list` blocks of query files. A query takes no lock and produces no plan.

use std::{collections::BTreeMap, ffi::OsString, path::Path, path::PathBuf, sync::Arc};

use ashlar_addr::Mode;
use ashlar_config::{
    Files as SourceFiles, Input, MissingValuePolicy, VersionCheck, check_supported_features, is_query,
};
use ashlar_diag::{Diag, Diags, Sources};
use ashlar_plan::{FunctionResults, Inputs, Listing, Options};
use ashlar_provider::Redactor;
use ashlar_state::State;

use super::plan::planner_inputs;
use crate::{
    context::{LockFileUse, RunContext},
    filesystem::RunMode,
    modules::{ModuleInstaller, Modules, RootModule, read_matching},
    settings::Settings,
};

/// The inputs of a query.
pub struct QueryRequest {
    /// The names and contents of the root module's files.
    pub files: SourceFiles,
    /// The query files, from [`read_queries`].
    pub queries: SourceFiles,
    /// Variable values.
    pub inputs: BTreeMap<Arc<str>, Input>,
    /// Additional environment variables for providers.
    pub env: Vec<(OsString, OsString)>,
    /// The planning options.
    pub options: Options,
    /// The current state.
    pub state: State,
    /// The root module's directory.
    pub folder: PathBuf,
    /// Installs remote modules.
    pub packages: ModuleInstaller,
}

/// The result of a query.
pub struct QueryOutcome {
    /// The results of the `list` blocks, sorted by address. They can be partial if there are errors.
    pub listings: Vec<Listing>,
    /// Errors and warnings.
    pub diags: Diags,
    /// Removes the run's secrets from a message.
    pub redact: Redactor,
}

/// Reads the query files in `directory`.
pub fn read_queries(directory: &Path) -> std::io::Result<SourceFiles> {
    read_matching(directory, "", None, is_query)
}

/// Runs a query. `sources` holds the files that the spans of the inputs refer to. Requires a multi-threaded runtime.
pub async fn query(settings: &Settings, request: QueryRequest, sources: &mut Sources) -> QueryOutcome {
    query_with(settings, request, VersionCheck::Enforce, sources).await
}

/// Like [`query`], but `version_check` selects the effect of an unmet version constraint.
pub async fn query_with(
    settings: &Settings,
    request: QueryRequest,
    version_check: VersionCheck,
    sources: &mut Sources,
) -> QueryOutcome {
    let mut context = RunContext::new(settings, &request.folder, RunMode::Local, sources);
    context.extensions.version_check = version_check;
    context.env.clone_from(&request.env);

    let listings = run(&mut context, request).await.unwrap_or_default();
    QueryOutcome {
        listings,
        redact: context.redactor(),
        diags: context.finish(),
    }
}

async fn run(context: &mut RunContext<'_>, request: QueryRequest) -> Option<Vec<Listing>> {
    let state = request.state;
    let options = request.options;

    let mut root = RootModule::new(&request.files, options.dialect, &request.inputs);
    root.queries = request.queries;
    let (tree, _) = context.load(root, &Modules::Fetched(request.packages));
    // Warnings about ignored blocks, such as `backend`, are left to the plan.
    let unsupported = check_supported_features(&tree).into_iter().filter(Diag::is_error);
    context.diags.extend(unsupported);
    context.ensure_no_errors()?;

    let variables = context.resolve_variables(&tree, &request.inputs, MissingValuePolicy::Refused)?;
    if !tree.root().resources.keys().any(|key| key.mode == Mode::List) {
        let detail = "No list block was found. Add one to a .tfquery.hcl file in the root module.";
        context.diags.push(Diag::error("No resources to query", detail));
        return None;
    }

    let selected = context.select_providers(&tree, &state, LockFileUse::Read).await?;
    context.register_secrets(&variables.values, &state);
    let providers = context.open_providers(selected, &tree, FunctionResults::default());
    let schemas = context.schemas_or_close(&providers, &tree, &state).await?;

    let inputs = Inputs {
        files: request.files,
        query: true,
        ..planner_inputs(context, &providers, &tree, &schemas, variables, state, options).await
    };
    let planned = ashlar_plan::plan_with_hooks(inputs, &context.hooks()).await;
    context.diags.extend(planned.diags);

    providers.close().await;
    Some(planned.listings)
}
