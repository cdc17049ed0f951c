//! Validates a configuration with its providers, without a state or variable values.

use std::{collections::BTreeMap, path::PathBuf, sync::Arc};

use ashlar_config::{Files, Input, LoadOptions, Tree, VersionCheck};
use ashlar_diag::{Diags, Sources};
use ashlar_plan::{FunctionResults, in_source_order};
use ashlar_state::State;
use ashlar_value::Dialect;

use crate::{
    context::{LockFileUse, RunContext},
    filesystem::RunMode,
    modules::{ModuleInstaller, Modules, RootModule},
    providers::validate_config,
    settings::Settings,
};

/// The result of validation.
#[derive(Default)]
pub struct ValidateOutcome {
    /// Errors and warnings, in source order.
    pub diags: Diags,
    /// Diagnostics for valid constructs that Ashlar ignores or cannot plan.
    pub limits: Diags,
}

/// Validates the root module in `directory` and its child modules. `inputs` are used only to resolve module sources
/// and provider requirements. Requires a multi-threaded runtime.
pub async fn validate(
    settings: &Settings,
    directory: PathBuf,
    files: Files,
    inputs: &BTreeMap<Arc<str>, Input>,
    installer: Option<ModuleInstaller>,
    dialect: Dialect,
    sources: &mut Sources,
) -> ValidateOutcome {
    let options = LoadOptions::new(dialect, VersionCheck::Enforce);
    validate_with(settings, directory, files, inputs, installer, options, sources).await
}

/// Like [`validate`], with further settings for loading the configuration.
pub async fn validate_with(
    settings: &Settings,
    directory: PathBuf,
    files: Files,
    inputs: &BTreeMap<Arc<str>, Input>,
    installer: Option<ModuleInstaller>,
    options: LoadOptions,
    sources: &mut Sources,
) -> ValidateOutcome {
    let mut context = RunContext::new(settings, &directory, RunMode::Local, sources);
    context.extensions.version_check = options.version_check;

    let mut root = RootModule::new(&files, options.dialect, inputs);
    root.queries = options.queries;
    let modules = installer.map_or(Modules::Beside, Modules::Fetched);
    let (tree, _) = context.load(root, &modules);

    let mut limits = Diags::new();
    if !context.diags.has_errors() {
        limits = ashlar_config::check_supported_features(&tree);
        validate_with_providers(&mut context, &tree).await;
    }

    ValidateOutcome {
        diags: in_source_order(context.finish()),
        limits,
    }
}

async fn validate_with_providers(context: &mut RunContext<'_>, tree: &Tree) -> Option<()> {
    let state = State::default();
    let selected = context.select_providers(tree, &state, LockFileUse::Read).await?;
    let providers = context.open_providers(selected, tree, FunctionResults::default());
    let schemas = context.schemas_or_close(&providers, tree, &state).await?;

    let diags = validate_config(tree, &schemas, &context.files, &providers.plugins).await;
    context.diags.extend(diags);
    providers.close().await;
    Some(())
}
