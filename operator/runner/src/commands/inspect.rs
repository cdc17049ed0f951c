//! Loads the provider schemas and the configuration that are needed to display a state or a stored plan.

use std::{collections::BTreeMap, path::Path};

use ashlar_config::{LoadOptions, Tree, VersionCheck, load_with};
use ashlar_diag::{Diags, Sources};
use ashlar_eval::with_run_budget;
use ashlar_plan::{FunctionResults, Plan, Schemas};
use ashlar_state::State;
use ashlar_value::Dialect;

use super::apply::planned_inputs;
use crate::{
    context::RunContext,
    filesystem::RunMode,
    modules::{ModuleLocations, Modules, RootModule, load_module_with, read_config_files},
    providers::{SelectedProviders, load_schemas, select, select_planned},
    settings::Settings,
};

/// Returns the schemas of a state's providers. The configuration and lock file in `directory` select their versions.
/// Errors in those files are ignored.
pub async fn schemas_of_state(
    settings: &Settings,
    directory: &Path,
    dialect: Dialect,
    state: &State,
) -> Result<Schemas, Diags> {
    let mut sources = Sources::new();
    let inputs = BTreeMap::new();
    let mut context = RunContext::new(settings, directory, RunMode::Local, &mut sources);

    let files = read_config_files(directory, "", dialect).unwrap_or_default();
    let loaded = with_run_budget(&context.files.budget, || {
        let root = RootModule::new(&files, dialect, &inputs);
        let modules = Modules::Beside;
        let mut resolver = modules.resolver(&root, directory, &RunMode::Local);
        let options = LoadOptions::new(dialect, VersionCheck::Warn);
        load_with(files.clone(), options, &inputs, &mut *resolver, context.sources)
    });

    // A provider requirement can be an expression that uses variables. Their values are not available here, so the
    // expression could select the wrong provider. A configuration with such a requirement is therefore ignored.
    let tree = if loaded.provider_expressions.is_empty() {
        loaded.tree
    } else {
        Tree::default()
    };

    let locks = context.read_lock_file().unwrap_or_default();
    let selected = select(settings, &tree, context.sources, state, &locks).await?;
    read_schemas(context, selected, &tree, state, None).await
}

/// Returns the configuration of a stored plan, and the schemas of the providers that created it.
pub async fn schemas_of_plan(
    settings: &Settings,
    directory: &Path,
    plan: &Plan,
) -> Result<(Tree, Schemas), Diags> {
    let tree = config_of_plan(directory, plan)?;

    let mut sources = Sources::new();
    let mut context = RunContext::new(settings, directory, RunMode::Local, &mut sources);
    let locks = context.read_lock_file().unwrap_or_default();
    let selected = select_planned(settings, plan, &locks).await?;
    let schemas = read_schemas(context, selected, &tree, &plan.prior_state, Some(plan)).await?;
    Ok((tree, schemas))
}

/// Loads the configuration that is stored in a plan.
pub fn config_of_plan(directory: &Path, plan: &Plan) -> Result<Tree, Diags> {
    let files = &plan.config;
    let dialect = plan.options.dialect;
    let inputs = planned_inputs(plan);
    let modules = Modules::Kept(ModuleLocations::of_plan(plan));
    let root = RootModule::new(files, dialect, &inputs);
    let mut resolver = modules.resolver(&root, directory, &RunMode::Local);

    let (tree, _, diags) = load_module_with(
        files,
        dialect,
        VersionCheck::Warn,
        &inputs,
        &mut *resolver,
        &mut Sources::new(),
    );
    if diags.has_errors() { Err(diags) } else { Ok(tree) }
}

async fn read_schemas(
    mut context: RunContext<'_>,
    selected: SelectedProviders,
    tree: &Tree,
    state: &State,
    plan: Option<&Plan>,
) -> Result<Schemas, Diags> {
    let providers = context.open_providers(selected, tree, FunctionResults::default());
    let schemas = load_schemas(&providers.plugins, tree, state, plan).await;
    providers.close().await;
    schemas
}
