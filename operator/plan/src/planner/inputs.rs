//! The inputs and the result of planning.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use ashlar_addr::{Module, Provider as ProviderAddr};
use ashlar_config::Tree;
use ashlar_diag::{Diags, Span};
use ashlar_funcs::FunctionContext;
use ashlar_port::{HostServices, Progress, Providers};
use ashlar_state::State;
use ashlar_value::Value;
use futures::future::join_all;

use crate::{
    model::{Listing, Options, PackagePin, Plan, ProviderPin, Schemas},
    runtime::into_result,
};

/// The inputs of a plan.
pub struct Inputs<'a> {
    /// The configuration, for which [`ashlar_config::check_supported_features`] must report nothing.
    pub tree: &'a Tree,
    /// The name and text of each configuration file.
    pub files: Vec<(Arc<str>, Arc<str>)>,
    /// The packages of downloaded modules.
    pub packages: BTreeMap<Module, PackagePin>,
    /// The input variables, typed and marked.
    pub variables: BTreeMap<Arc<str>, Value>,
    /// The source ranges of the variable values that come from files.
    pub places: BTreeMap<Arc<str>, Span>,
    /// The errors for each variable whose value is invalid. Objects that depend on such a variable are not planned.
    pub refused: BTreeMap<Arc<str>, Diags>,
    /// The names of the ephemeral variables that must be supplied again for apply.
    pub given_again: BTreeSet<Arc<str>>,
    /// The stored state.
    pub state: State,
    /// The user's options.
    pub options: Options,
    /// The schemas of all providers in the configuration and the state, from [`fetch_schemas`].
    pub schemas: &'a Schemas,
    /// Starts providers.
    pub providers: &'a dyn Providers,
    /// Versions and digests of the providers in use.
    pub pins: Vec<ProviderPin>,
    /// Gives built-in functions access to files, time and randomness.
    pub caps: &'a dyn FunctionContext,
    /// The clock and the source of randomness.
    pub outside: &'a dyn HostServices,
    /// Receives progress events.
    pub progress: &'a dyn Progress,
    /// The value of `plantimestamp()`, in RFC 3339 format.
    pub timestamp: String,
    /// Enables configuration generation for imports, and names the generated file.
    pub generate: Option<Arc<str>>,
    /// The diagnostics from validating the configuration with its providers. They are reported with those of the plan.
    pub checked: Diags,
    /// Whether to run only the `list` blocks of the query files. A query produces no plan.
    pub query: bool,
}

/// The result of planning.
#[derive(Default)]
pub struct PlanResult {
    /// The plan. After an error, it is either missing, or partial and marked as errored.
    pub plan: Option<Plan>,
    /// Errors and warnings, in source order.
    pub diags: Diags,
    /// The results of a query.
    pub listings: Vec<Listing>,
}

/// Fetches the schemas of all providers in the configuration and the state.
pub async fn fetch_schemas(tree: &Tree, state: &State, providers: &dyn Providers) -> Result<Schemas, Diags> {
    // A provider without resources may still supply functions.
    let mut needed: BTreeSet<ProviderAddr> = tree.requirements().into_keys().collect();
    for resource in state.resources.values() {
        needed.insert(resource.provider.provider.clone());
    }
    fetch_schemas_of(needed, providers).await
}

/// Fetches the schemas of the given providers concurrently.
pub async fn fetch_schemas_of(
    needed: BTreeSet<ProviderAddr>,
    providers: &dyn Providers,
) -> Result<Schemas, Diags> {
    let fetched = join_all(needed.iter().map(|provider| providers.schema(provider))).await;

    let mut diags = Diags::new();
    let schemas = needed
        .iter()
        .zip(fetched)
        .filter_map(|(provider, result)| diags.take(result).map(|schema| (provider.clone(), schema)))
        .collect();
    into_result(diags).map(|_| schemas)
}
